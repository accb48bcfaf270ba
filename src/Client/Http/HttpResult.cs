using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>An HTTP response, or the reason why none arrived.</summary>
/// <param name="Sent">The monotonic time before the request was sent.</param>
/// <param name="Status">The HTTP status; 0 if no response arrived.</param>
/// <param name="Failure">A human-readable reason why no response arrived.</param>
internal readonly record struct HttpResult(TimeSpan Sent, int Status, byte[] Body, string? Failure = null)
{
    private const int BadRequest = 400;
    private const int Unauthorized = 401;
    private const int Forbidden = 403;
    private const int NotFound = 404;
    private const int MethodNotAllowed = 405;
    private const int TooManyRequests = 429;
    private const int InternalServerError = 500;
    private const int BadGateway = 502;

    /// <summary>The already parsed reply, if it was part of a batch.</summary>
    public BatchReply? Part { get; init; }

    /// <summary>Whether the request is known to have been sent more than once.</summary>
    public bool WasResent { get; init; }

    /// <summary>Whether the failure is transient, so that a retry may succeed.</summary>
    public bool IsTransient => Status is 0 or TooManyRequests or >= InternalServerError;

    /// <summary>Whether the request timed out, so that a server may still be working on it.</summary>
    public bool IsLate { get; init; }

    /// <summary>Whether the connection to the server failed, here or at a proxy.</summary>
    public bool IsConnectionFailure => Status is 0 or BadGateway && !IsLate;

    /// <summary>Whether a server or a proxy may have refused the request only because of its route.</summary>
    public bool LacksRoute => Status is Unauthorized or Forbidden or NotFound or MethodNotAllowed;

    /// <summary>Deserializes the body, or returns null if it is not a lock server's response.</summary>
    public T? Read<T>(JsonTypeInfo<T> type)
        where T : class
    {
        if (Part is { } part)
        {
            return part.Acquire as T ?? part.Release as T ?? part.Waits as T ?? part.Problem as T;
        }

        try
        {
            return Body.Length == 0 ? null : JsonSerializer.Deserialize(Body, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the violated limit, if the response reports one.</summary>
    public LimitViolation? ReadViolation() =>
        Status is BadRequest or TooManyRequests
        && Read(WireJson.Default.WireProblem) is { Field: { } field } problem
        && (Status == BadRequest || field == LimitViolation.Waiters)
            ? LimitViolation.OfResponse(field, problem.Detail, problem.MinTtlMs, problem.MaxTtlMs)
            : null;

    /// <summary>Returns a violation if the response denies access to this client.</summary>
    public LimitViolation? ReadRefusal() => Status is Unauthorized or Forbidden
        ? new LimitViolation(
            "apiKey",
            $"The server denied access to this client: {Explain()}."
            + (Status == Unauthorized ? $" Set {nameof(HttpLockOptions)}.{nameof(HttpLockOptions.ApiKey)}." : ""))
        : null;

    /// <summary>Describes the failure for a message, without a final period.</summary>
    public string Explain() => Failure?.TrimEnd('.') ?? $"HTTP {Status}{Why()}";

    private string Why()
    {
        var why = Read(WireJson.Default.WireProblem)?.Detail ?? Read(WireJson.Default.AcquireAnswer)?.Cause;
        return why is null ? "" : $" ({why.TrimEnd('.')})";
    }
}
