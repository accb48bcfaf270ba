using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Redacts responses for API keys with prefixes, removing server names and data about other tenants'
/// locks.</summary>
internal static class TenantRedaction
{
    private const string Silo = "a silo";
    private const string Cause = "see the server's log for the cause";

    public static LockSnapshot For(this LockSnapshot found, ApiKeyEntry reader) =>
        reader.Prefixes.IsEmpty ? found : found with
        {
            Member = null,
            Holder = found.Holder?.For(reader),
            Holders = [.. found.Holders.Select(holder => holder.For(reader))],
        };

    private static HolderSnapshot For(this HolderSnapshot holder, ApiKeyEntry reader) =>
        holder with { ApiKeyName = null, Silo = null, WaitsFor = [.. holder.WaitsFor.Where(reader.Covers)] };

    public static LockPage For(this LockPage page, ApiKeyEntry reader) => reader.Prefixes.IsEmpty ? page : page with
    {
        Locks = [.. page.Locks.Select(found => found.For(reader))],
        Unreachable = Hide(page.Unreachable),
        StoreProblem = page.StoreProblem is null ? null : "the lease store could not be read completely",
    };

    /// <summary>Limits a query to the reader's prefixes, so that no total includes other keys.</summary>
    public static ContentionQuery For(this ContentionQuery query, ApiKeyEntry reader) => query with
    {
        Prefixes = query.Prefixes.Count > 0 && query.Prefixes.All(reader.CoversText) ? query.Prefixes : reader.Prefixes,
        Tenants = reader.Prefixes.IsEmpty ? null : reader.Prefixes,
    };

    /// <param name="asked">The query before it was limited to the reader's prefixes.</param>
    public static LockContention For(this LockContention report, ApiKeyEntry reader, ContentionQuery asked) =>
        reader.Prefixes.IsEmpty ? report : report with
        {
            Families =
            [
                .. report.Families.Where(family => KeyFamily.IsUnder(family.Name, asked.Prefixes))
                    .Select(static family => family with
                    {
                        Incidents = [.. family.Incidents.Select(static each => each with { HolderSilo = null })],
                    }),
            ],
            Unreachable = report.Unreachable is { } silos ? Hide(silos) : null,
            Outdated = report.Outdated is { } outdated ? Hide(outdated) : null,
            Lost = report.Lost is { } lost ? Hide(lost) : null,
        };

    /// <summary>Hides the cause from a tenant. An overload that only the cause shows is kept in the flag.</summary>
    public static AcquireReply For(this AcquireReply reply, ApiKeyEntry reader) =>
        reader.Prefixes.IsEmpty || reply.Cause is null
            ? reply
            : reply with { Cause = Cause, IsOverloaded = reply.IsOverloaded };

    /// <inheritdoc cref="For(AcquireReply, ApiKeyEntry)"/>
    public static RenewReply For(this RenewReply reply, ApiKeyEntry reader) =>
        reader.Prefixes.IsEmpty || reply.Cause is null
            ? reply
            : reply with { Cause = Cause, IsOverloaded = reply.IsOverloaded };

    public static LockUnavailableException For(this LockUnavailableException error, ApiKeyEntry reader) =>
        reader.Prefixes.IsEmpty ? error : new LockUnavailableException(error.Key, Cause);

    public static IReadOnlyList<StoreFinding> For(this IReadOnlyList<StoreFinding> findings, ApiKeyEntry reader) =>
        reader.Prefixes.IsEmpty ? findings :
        [
            .. findings.Where(static one => one.IsProblem())
                .Select(static one => one with { Message = $"The lease store has a problem ({one.Subject}); {Cause}." })
                .Distinct(),
        ];

    /// <summary>Removes an event's source and sequence number, which reveal activity on other locks.</summary>
    public static LockEvent ForTenants(this LockEvent found) => found with { Source = "", Sequence = 0 };

    /// <summary>Replaces the names of unreachable silos with a placeholder.</summary>
    public static IReadOnlyList<string> Hide(IReadOnlyCollection<string> silos) => silos.Count == 0 ? [] : [Silo];
}
