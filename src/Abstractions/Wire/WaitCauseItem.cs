using System.ComponentModel;
using System.Text.Json.Serialization;
using LockActors.Monitoring;

namespace LockActors.Wire;

/// <summary>The waiting that a group of holders caused, in the body of <c>POST /v1/locks/{key}/waits</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WaitCauseItem
{
    private const int MaxItems = 16;
    private const int MaxNameLength = 64;

    /// <summary>The start of the holders' names, with 1 to 64 characters. Required.</summary>
    public string? Name { get; init; }

    /// <summary>How long callers waited for these holders in all, from 0 to 10,000,000,000. Required.</summary>
    public long? WaitCausedMs { get; init; }

    /// <remarks>The start of a valid holder name may be only white space.</remarks>
    internal static WaitCauseItem[]? Of(IReadOnlyList<HolderContention> holders) => holders.Count == 0
        ? null
        :
        [
            .. holders.Take(MaxItems).Select(static holder => new WaitCauseItem
            {
                Name = CheckName(holder.Name) is null ? holder.Name : HolderContention.OtherHolders,
                WaitCausedMs = Math.Min(WireDurations.Floor(holder.WaitCaused), WaitsBody.MaxWaitedMs),
            }),
        ];

    /// <returns>The invalid field, or null if the list is valid.</returns>
    internal static LimitViolation? Check(string field, IReadOnlyList<WaitCauseItem>? items) =>
        WireLimits.CheckList(field, items, MaxItems, static item =>
            CheckName(item.Name) ?? WireLimits.Check("waitCausedMs", item.WaitCausedMs, WaitsBody.MaxWaitedMs));

    /// <summary>Converts a valid item.</summary>
    internal HolderContention Read() => new(Name!, 0, WireDurations.Read(WaitCausedMs), TimeSpan.Zero);

    private static LimitViolation? CheckName(string? name) =>
        TextValidation.Explain("name", name, MaxNameLength) is { } error ? new("name", error) : null;
}
