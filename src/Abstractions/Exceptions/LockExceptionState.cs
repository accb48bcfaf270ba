using System.Text.Json;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>The properties of a lock exception, as JSON in its <see cref="Exception.Data"/>. They survive a serializer
/// that copies only the members of <see cref="Exception"/> and runs no constructor, as that of Orleans does.</summary>
internal sealed record LockExceptionState
{
    public const string DataKey = "LockActors.State";

    public string? Key { get; init; }

    public TimeSpan Waited { get; init; }

    public HolderSnapshot? Holder { get; init; }

    public TimeSpan? HeldOutsideFor { get; init; }

    public IReadOnlyList<DeadlockLink>? Cycle { get; init; }

    public EndReason Reason { get; init; }

    public string? Field { get; init; }

    public static LockExceptionState Of(LockException error) => new()
    {
        Key = error.Key == default ? null : error.Key.Value,
        Waited = (error as LockTimeoutException)?.Waited ?? default,
        Holder = (error as LockTimeoutException)?.Holder,
        HeldOutsideFor = (error as LockTimeoutException)?.HeldOutsideFor,
        Cycle = (error as LockDeadlockException)?.Cycle,
        Reason = (error as LockLostException)?.Reason ?? default,
        Field = (error as LockRejectedException)?.Violation.Field,
    };

    /// <summary>Reads the state of a received exception. It is empty if the sender has added none.</summary>
    public static LockExceptionState In(LockException error) =>
        error.Data[DataKey] is string json
            ? JsonSerializer.Deserialize(json, LockExceptionJson.Default.LockExceptionState)!
            : new();

    public string ToJson() => JsonSerializer.Serialize(this, LockExceptionJson.Default.LockExceptionState);
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LockExceptionState))]
internal sealed partial class LockExceptionJson : JsonSerializerContext;
