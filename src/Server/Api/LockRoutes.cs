using LockActors.Server.OpenApi;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.OpenApi;

namespace LockActors.Server.Api;

/// <summary>The routes of <see cref="LockApi"/>. The key itself comes from the request target: see
/// <see cref="RawLockKey"/>.</summary>
internal static class LockRoutes
{
    private const string Tag = "locks";
    private const string Unknown = "The outcome is unknown.";

    private static readonly int[] BadBody =
    [
        StatusCodes.Status400BadRequest, StatusCodes.Status413PayloadTooLarge,
        StatusCodes.Status415UnsupportedMediaType,
    ];

    public static void Map(ServerRoutes routes, LockApi locks)
    {
        MapMany(routes, locks);
        MapSingleLock(routes, locks);
        MapAcquire(routes, locks);
        MapLeases(routes, locks);
        MapCancel(routes, locks);
        MapWaits(routes, locks);
    }

    private static QueryParameterDoc IncludeStore(string description) =>
        new(QueryParser.IncludeStore, description, JsonSchemaType.Boolean) { Default = false };

    private static void MapMany(ServerRoutes routes, LockApi locks)
    {
        routes.Api(HttpMethods.Get, RawLockKey.Root, locks.ListAsync)
            .Describe("listLocks", Tag, "Lists the locks in use, in pages, ordered by key.")
            .Takes(
                new("prefix", "Only keys that begin with this text."),
                new("after", "Only keys after this one; pass the previous page's next."),
                QueryParameterDoc.Number(
                    "limit", "The maximum number of locks.", 1, LockQuery.MaxLimit, new LockQuery().Limit),
                new("state", "Only locks in this state.") { Values = QueryParser.StateNames },
                new("holder", "Only locks whose holder's name contains this text."),
                new("owner", "The same as holder."),
                new("waiter", "Only locks with a waiter whose name contains this text; the answer has those waiters."),
                QueryParameterDoc.Number(
                    "heldLongerThanMs", "Only locks held for at least this long.", 0, int.MaxValue),
                new("count", "Whether to count all matching locks.", JsonSchemaType.Boolean) { Default = false },
                IncludeStore("Whether to also list the locks that other processes hold in the lease store."))
            .Answers<LockItemPage>(200, "A page.")
            .Refuses(400, 503)
            .Requires(AccessRule.Read)
            .WithMetadata(new LockListEndpointMarker());
        routes.Api(HttpMethods.Post, "/v1/batch", locks.RunBatchAsync)
            .Describe("batch", Tag, "Runs several acquires, releases and reports at once; each gets its own answer.")
            .Takes<BatchBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Answers<BatchReply>(200, "A line of JSON for each call, as soon as it is answered.", BatchReply.MediaType)
            .Refuses([.. BadBody, 503])
            .Requires(AccessRule.Lock);
        routes.Api(HttpMethods.Post, "/v1/renew", locks.RenewManyAsync)
            .Describe("renewMany", Tag, "Renews several leases; each gets its own answer.")
            .Takes<RenewManyBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Answers<RenewManyAnswer>(200, "One answer per lease, in the same order.")
            .Refuses([.. BadBody, 503])
            .Requires(AccessRule.Lock);
    }

    private static void MapSingleLock(ServerRoutes routes, LockApi locks)
    {
        routes.Api(HttpMethods.Get, RawLockKey.Pattern, locks.GetAsync)
            .Describe("getLock", Tag, "One lock with its holder and its waiters.")
            .Takes(IncludeStore("Whether to also count the other processes that wait in the lease store."))
            .Answers<LockItem>(200, "The lock; one that is not in use is free.")
            .Refuses(400, 503)
            .Requires(AccessRule.Read);
        routes.Api(HttpMethods.Delete, RawLockKey.Pattern, locks.RevokeAsync)
            .Describe("revokeLock", Tag, "Revokes (force-releases) another client's lease.")
            .Takes<RevokeBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Takes(
                QueryParameterDoc.Number(
                    "token",
                    "The fencing token of the lease to revoke, so that a later one is safe. Default: the current one.",
                    1,
                    long.MaxValue),
                new("reason", "The reason, for a caller that sends no body; at most 500 characters."))
            .Answers<RevokeAnswer>(200, "The lease has ended.")
            .Answers<RevokeAnswer>(409, "The lock is not held, or is held with another token.")
            .Answers<RevokeAnswer>(503, Unknown)
            .Refuses(BadBody)
            .Requires(AccessRule.Admin);
    }

    private static void MapAcquire(ServerRoutes routes, LockApi locks)
    {
        routes.Api(HttpMethods.Post, RawLockKey.Pattern + "/acquire", locks.AcquireAsync)
            .Describe("acquireLock", Tag, "Acquires a lock, and waits for it for up to waitMs.")
            .Takes<AcquireBody>()
            .Answers<AcquireAnswer>(200, "Granted.")
            .Answers<AcquireAnswer>(202, "Queued: retry with the same requestId.")
            .Answers<AcquireAnswer>(408, "Not granted within waitMs.")
            .Answers<AcquireAnswer>(409, "Held by another client, or the request was cancelled.")
            .Answers<AcquireAnswer>(503, "The outcome is unknown; a lease that was granted expires by itself.")
            .Refuses(BadBody)
            .Requires(AccessRule.Lock);
    }

    private static void MapLeases(ServerRoutes routes, LockApi locks)
    {
        MapLease<RenewBody>("/renew", locks.RenewAsync, "renewLock", "Renews a lease with a new time to live.");
        MapLease<ResumeBody>(
            "/resume", locks.ResumeAsync, "resumeLock", "Renews a saved lease for its next holder.");
        MapLease<ReclaimBody>("/reclaim", locks.ReclaimAsync, "reclaimLock", ReleasedRouteTexts.Reclaim);
        MapLease<ConfirmBody>(
            "/confirm", locks.ConfirmAsync, "confirmLock",
            "Confirms a provisional grant, which extends its lease to the full TTL.");
        routes.Api(HttpMethods.Post, RawLockKey.Pattern + "/release", locks.ReleaseAsync)
            .Describe("releaseLock", Tag, "Releases one hold of a lease; the last one frees the lock.")
            .Takes<ReleaseBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Answers<ReleaseAnswer>(200, "Released.")
            .Answers<ReleaseAnswer>(410, "Not held by this lease.")
            .Answers<ReleaseAnswer>(503, Unknown)
            .Refuses(BadBody)
            .Requires(AccessRule.Lock);
        routes.Api(HttpMethods.Post, RawLockKey.Pattern + "/let-expire", locks.LetExpireAsync)
            .Describe(
                "letLockExpire", Tag,
                "Marks one hold as finished. The lock stays held, and the expiry of its lease counts as a release.")
            .Takes<ReleaseBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Answers<LetExpireAnswer>(200, ReleasedRouteTexts.LetExpireAnswered)
            .Answers<LetExpireAnswer>(410, "Not held by this lease.")
            .Answers<LetExpireAnswer>(503, Unknown)
            .Refuses(BadBody)
            .Requires(AccessRule.Lock);

        void MapLease<TBody>(string verb, RequestDelegate handle, string id, string summary) =>
            routes.Api(HttpMethods.Post, RawLockKey.Pattern + verb, handle)
                .Describe(id, Tag, summary)
                .Takes<TBody>()
                .WithMetadata(RequestRateLimit.Exempt)
                .Answers<RenewAnswer>(200, "Renewed; validMs counts from when the request was sent.")
                .Answers<RenewAnswer>(410, "The lease is lost; reason says why.")
                .Answers<RenewAnswer>(503, Unknown)
                .Refuses(BadBody)
                .Requires(AccessRule.Lock);
    }

    private static void MapWaits(ServerRoutes routes, LockApi locks) =>
        routes.Api(HttpMethods.Post, RawLockKey.Pattern + "/waits", locks.ReportWaitsAsync)
            .Describe("reportWaits", Tag, "Adds the waits inside a client to the contention history.")
            .Takes<WaitsBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Answers<WaitsAnswer>(200, "Noted; or unsupported, if the lock service keeps no contention history.")
            .Refuses([.. BadBody, 503])
            .Requires(AccessRule.Lock);

    private static void MapCancel(ServerRoutes routes, LockApi locks)
    {
        routes.Api(HttpMethods.Post, RawLockKey.Pattern + "/cancel", locks.CancelAsync)
            .Describe("cancelAcquire", Tag, "Cancels an acquire request, whether it waits or was granted.")
            .Takes<CancelBody>()
            .WithMetadata(RequestRateLimit.Exempt)
            .Answers<CancelAnswer>(200, "Cancelled; the request holds no lock and has left the queue.")
            .Answers<CancelAnswer>(503, Unknown)
            .Refuses(BadBody)
            .Requires(AccessRule.Lock);
        routes.Api(HttpMethods.Post, RawLockKey.Pattern + "/deadlock", locks.FindDeadlockAsync)
            .Describe(
                "findDeadlock", Tag,
                "Reports the locks that a waiting caller holds, and returns whether to cancel its request to break a "
                + "deadlock.")
            .Takes<DeadlockBody>()
            .Answers<DeadlockAnswer>(200, "The deadlock cycle; empty if the request should keep waiting.")
            .Refuses(BadBody)
            .Requires(AccessRule.Lock);
    }
}
