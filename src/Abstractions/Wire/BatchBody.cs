using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/batch</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BatchBody
{
    /// <summary>How many calls one request may carry: 100.</summary>
    public const int MaxCount = 100;

    /// <summary>The calls, which run at the same time. Required. 1 to 100.</summary>
    public IReadOnlyList<BatchCall>? Calls { get; init; }

    /// <summary>Validates the number of calls, and that each has exactly one body.</summary>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Check()
    {
        if (Calls is null || Calls.Count is 0 or > MaxCount)
        {
            return new("calls", $"calls has {Calls?.Count ?? 0} calls; it takes 1 to {MaxCount}.");
        }

        for (var i = 0; i < Calls.Count; i++)
        {
            if (Calls[i] is not ({ Acquire: not null, Release: null, Waits: null }
                or { Acquire: null, Release: not null, Waits: null }
                or { Acquire: null, Release: null, Waits: not null }))
            {
                return new("calls", $"calls[{i}] must have either acquire or release, or else waits.");
            }
        }

        return null;
    }
}
