using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/deadlock</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DeadlockBody
{
    /// <summary>The id of the request that waits for the lock. Required.</summary>
    public string? RequestId { get; init; }

    /// <summary>When the caller first requested the lock, by its own clock; the same in every query for a request.
    /// Required.</summary>
    public DateTimeOffset? AskedAt { get; init; }

    /// <summary>How long the held locks remember that their holder is waiting. It should exceed the time until the next
    /// query. Default: 30,000, which is the maximum.</summary>
    public long? RememberMs { get; init; }

    /// <summary>The leases that the caller holds while it waits. Required; at most 64.</summary>
    public IReadOnlyList<HeldItem>? Held { get; init; }

    /// <summary>Converts a deadlock query to its HTTP representation.</summary>
    /// <param name="query">The query.</param>
    public static DeadlockBody Of(DeadlockQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return new DeadlockBody
        {
            RequestId = query.Request.Reveal(),
            AskedAt = query.AskedAt,
            RememberMs = WireDurations.Ceiling(query.RememberFor),
            Held = [.. query.Held.Select(HeldItem.Of)],
        };
    }

    /// <summary>Validates this body and converts it to a deadlock query.</summary>
    /// <param name="query">The query, if the method returns null.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out DeadlockQuery query)
    {
        var violation = WireIdParser.Read(RequestId, out RequestId request);
        var held = new HeldLock[Held?.Count ?? 0];
        query = new DeadlockQuery
        {
            Request = request,
            AskedAt = AskedAt ?? default,
            RememberFor = RememberMs is { } given ? WireDurations.ReadAsked(given) : DeadlockQuery.LongestMemory,
            Held = held,
        };
        if (violation is not null)
        {
            return violation;
        }

        if (AskedAt is null)
        {
            return new("askedAt", "askedAt is required: a date and time such as 2030-01-31T12:00:00Z.");
        }

        if (RememberMs < 0)
        {
            return new("rememberMs", $"rememberMs is {RememberMs}; it must be 0 or more.");
        }

        if (Held is null)
        {
            return new("held", "held is required: the leases that the caller holds, each with key and leaseId.");
        }

        if (held.Length > DeadlockQuery.MaxHeld)
        {
            return new("held", $"held has {held.Length} leases; it takes 0 to {DeadlockQuery.MaxHeld}.");
        }

        for (var i = 0; i < held.Length; i++)
        {
            if (Held[i] is null || (violation = Held[i].Read(out held[i])) is not null)
            {
                return new("held", $"held[{i}]: {violation?.Message ?? "null is not a lease."}");
            }
        }

        return null;
    }
}
