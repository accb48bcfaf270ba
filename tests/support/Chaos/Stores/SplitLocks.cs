using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A lock of each mode whose vote on one master went to a rival. Their TTL outlasts every fault, so unlike the
/// locks of the load, they must never be lost.</summary>
internal sealed class SplitLocks(ILockService service, RedisServer outvoted)
{
    private static readonly TimeSpan Ttl = CatchingUpMasters.LongTtl * 0.8;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly List<LockGrant> _grants = [];

    /// <summary>The rival undoes its vote, and leaves a higher fencing counter behind.</summary>
    public async Task AcquireAsync()
    {
        foreach (var mode in Enum.GetValues<LockMode>())
        {
            var (key, rival) = ($"split/{mode}/{Guid.NewGuid():N}", $"{Guid.NewGuid():N}");
            var request = new LockRequest
            {
                Id = RequestId.New(),
                Ttl = Ttl,
                Wait = 5 * Load.Ttl,
                Mode = mode,
                Limit = mode == LockMode.Semaphore ? 2 : 0,
            };
            await outvoted.AskAsync($"SET lock:{key} {rival} EX {Ttl.TotalSeconds}");

            // A silo that is killed during the grant may leave the key blocked, which this fault does not judge.
            if ((await service.AcquireAsync(key, request)).Grant is { } grant)
            {
                var token = grant.Token.Value + 1000;
                await outvoted.AskAsync($"SET {{lock:{key}}}:fence {token}|{token}|{rival}|{rival}||rival EX 3600");
                _grants.Add(grant);
            }
            else
            {
                Console.WriteLine($"  {key} was not granted in time, so its split vote is not checked.");
            }

            await outvoted.AskAsync($"DEL lock:{key}");
        }
    }

    public Task RenewUntilRepairedAsync() => Task.WhenAll(_grants.Select(grant => Poll.UntilAsync(
        async () => await TryRenewAsync(grant) && await outvoted.GetAsync($"lock:{grant.Key}") is not null,
        $"a renewal to write {grant.Key} to the master that lacks it",
        Patience)));

    public Task RenewAndReleaseAsync() => Task.WhenAll(_grants.Select(async grant =>
    {
        await Poll.UntilAsync(() => TryRenewAsync(grant), $"a renewal of {grant.Key}", Patience);
        await service.ReleaseAsync(grant.Key, grant.LeaseId);
    }));

    private async Task<bool> TryRenewAsync(LockGrant grant)
    {
        await RealTime.PassAsync(300);
        var reply = await service.RenewAsync(grant.Key, grant.LeaseId, Ttl);
        return reply.Outcome == RenewOutcome.Lost
            ? throw new InvalidOperationException($"{grant.Key} was lost after a split vote.")
            : reply.Outcome == RenewOutcome.Renewed;
    }
}
