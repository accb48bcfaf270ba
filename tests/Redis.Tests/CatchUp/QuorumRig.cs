using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Redis.Redlock;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Starts, restarts and reads the masters of a quorum whose uptime is far below <c>MaxTtl</c>.</summary>
internal static class QuorumRig
{
    /// <summary>A TTL that outlasts every test, so that no lease needs a renewal or expires.</summary>
    public static readonly TimeSpan LongTtl = TimeSpan.FromMinutes(8);

    /// <summary>Starts masters, and declares them new.</summary>
    public static async Task<RedisRig> StartAsync(int masters = 3, RedisServerOptions? options = null)
    {
        var rig = await RedisRig.StartAsync(masters, options);
        await Task.WhenAll(rig.Servers.Select(QuorumMarker.AdmitAsync));
        return rig;
    }

    public static RedisLeaseOptions Excluding(RedisLeaseOptions options) =>
        options with { YoungMasters = YoungMasters.Exclude };

    public static RedisLeaseOptions CatchingUp(RedisLeaseOptions options) =>
        options with { YoungMasters = YoungMasters.CatchUp };

    public static async Task<TimeSpan> LeftAsync(this RedisServer server, string key) =>
        TimeSpan.FromMilliseconds(long.Parse(await server.AskAsync($"PTTL {key}"), provider: null));

    public static QuorumOperations Operations(this ILeaseStore store) =>
        store.Find<IHasQuorumOperations>()!.Operations;

    public static async Task<StoreMaster> AskAsync(this ILeaseStore store, int master) =>
        (await ((ILeaseStoreHealth)store).AskAsync())[master];

    /// <summary>Waits until a store counts the vote of each master, or has found that it must not.</summary>
    public static Task UntilStatusAsync(this ILeaseStore store, params VoterStatus[] expected)
    {
        var guards = ((RedlockLeaseStore)store).Voters;
        return Poll.UntilAsync(
            async () => (await Task.WhenAll(guards.Select(static guard =>
                guard.GetStatusAsync(LockRequests.Patience).AsTask()))).SequenceEqual(expected),
            () => $"the masters to be {string.Join(", ", expected)}",
            LockRequests.Patience);
    }

    public static Task UntilSafeToRestartAsync(this ILeaseStore store) =>
        store.UntilReasonsAsync(static reasons => reasons.Count == 0);

    /// <summary>Waits for reasons against a restart. On a busy machine, a master can count as down at first.</summary>
    public static Task UntilReasonsAsync(this ILeaseStore store, Func<IReadOnlyList<string>, bool> areExpected)
    {
        IReadOnlyList<string> reasons = [];
        return Poll.UntilAsync(
            async () => areExpected(reasons = await store.Operations().WhyNoRestartAsync()),
            () => $"other reasons than [{string.Join("; ", reasons)}]",
            LockRequests.Patience);
    }

    public static Task UntilValueAsync(this RedisServer server, string key, string? value) => Poll.UntilAsync(
        async () => await server.GetAsync(key) == value, $"the value of {key}", LockRequests.Patience);
}
