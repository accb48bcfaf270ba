using LockActors.Monitoring;
using LockActors.Server.OpenApi;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

/// <summary>The health, status and monitoring routes.</summary>
internal static class MonitorRoutes
{
    private const string Tag = "monitor";
    private const string HealthTag = "health";

    public static void MapHealth(ServerRoutes routes, HealthApi health)
    {
        routes.Api(HttpMethods.Get, "/health/live", HealthApi.LiveAsync)
            .Describe("live", HealthTag, "Whether the process is running.")
            .Answers<HealthAnswer>(200, "The process is running.")
            .NeedsNoKey(_ => health.IsPublic)
            .DisableRateLimiting();
        routes.Api(HttpMethods.Get, "/health/ready", health.ReadyAsync)
            .Describe("ready", HealthTag, "Whether the server can serve locks.")
            .Answers<HealthAnswer>(200, "The server is ready.")
            .Answers<HealthAnswer>(503, "Not ready; failing names the failing checks, and reasons say why.")
            .NeedsNoKey(_ => health.IsPublic)
            .DisableRateLimiting();
    }

    public static void MapStatus(ServerRoutes routes, StatusApi status) =>
        routes.Api(HttpMethods.Get, StatusApi.Path, status.StatusAsync)
            .Describe("status", Tag, "The version, the limits and the problems, for keys without prefixes.")
            .Answers<StatusAnswer>(200, "The current state.")
            .Refuses(400)
            .Requires(AccessRule.ReadAll);

    public static void Map(ServerRoutes routes, MonitorApi monitor, EventApi events)
    {
        MapQuery<OverviewAnswer>("/v1/overview", monitor.OverviewAsync)
            .Describe(
                "overview", Tag,
                "Statistics of the service; for API keys with prefixes, only of the locks under them.")
            .Requires(AccessRule.Read);
        MapQuery<LockContention>("/v1/contention", monitor.ContentionAsync)
            .Describe("contention", Tag, "Where callers waited during the last 24 hours, and for which holders.")
            .Takes(
                new("from", "The start of the period, in ISO 8601 with an offset. Default: an hour before its end."),
                new("to", "The end of the period, in the same format. Default: now."),
                new("prefix", "Only the key families that begin with this text."))
            .Requires(AccessRule.Read);
        MapQuery<LockCluster>("/v1/cluster", monitor.ClusterAsync)
            .Describe("cluster", Tag, "The processes and the lease store of the service, for keys without prefixes.")
            .Requires(AccessRule.ReadAll);
        MapQuery<StoreAgeAnswer>("/v1/store-age", monitor.StoreAgeAsync)
            .Describe("storeAge", Tag, "For how long the lease store has certainly kept its data.")
            .Requires(AccessRule.Read);
        MapQuery<StoreFindingsAnswer>("/v1/store-findings", monitor.StoreFindingsAsync)
            .Describe("storeFindings", Tag, "Whether the lease store is fit for locks.")
            .Requires(AccessRule.Read);

        // HEAD is not mapped, because a stream has only a body.
        routes.Map([HttpMethods.Get], "/v1/events", events.StreamAsync).InDocument(events.StreamAsync)
            .Describe("events", Tag, "Streams lock events as server-sent events.")
            .Takes(
                new("prefix", "Only locks that begin with this text."),
                new("key", "Only this lock."),
                new("kinds", "Only these kinds, separated by commas."),
                new("after", "The id of the event to continue after; the header Last-Event-ID overrides it."),
                QueryParameterDoc.Number("tail", "How many past events to begin with.", 0, EventHub.MaxTail, 0))
            .Answers<string>(200, "A stream that does not end.", "text/event-stream")
            .Refuses(400, 404, 503)
            .Requires(AccessRule.Read);
        MapQuery<LockActivity>(RawLockKey.Pattern + RawLockKey.ActivityVerb, monitor.ActivityAsync)
            .Describe("lockActivity", Tag, "Recent events of a lock, and how long it is held.")
            .Requires(AccessRule.Read);

        IEndpointConventionBuilder MapQuery<TAnswer>(string path, RequestDelegate handle) =>
            routes.Api(HttpMethods.Get, path, handle)
                .Answers<TAnswer>(200, "The current state.")
                .Refuses(400, 404, 503);
    }
}
