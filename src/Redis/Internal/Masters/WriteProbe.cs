using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Redis;

/// <summary>Checks that a store accepts writes. A Redis that is full, cannot save or has become a replica still serves
/// reads.</summary>
internal sealed class WriteProbe(TimeProvider time)
{
    /// <summary>A TTL that gives a master of a quorum the whole <see cref="RedisLeaseOptions.NodeTimeout"/>. A short
    /// lease would give it less.</summary>
    private static readonly TimeSpan Ttl = LockRequest.DefaultTtl;

    /// <summary>A unique key suffix, so that servers which share a Redis do not collide.</summary>
    private readonly string _name = Guid.NewGuid().ToString("N");
    private readonly LeaseId _lease = LeaseId.New();

    /// <summary>Writes a test lease.</summary>
    /// <param name="write">Writes a lease to a key that does not exist.</param>
    /// <param name="spare">A key prefix that no lock uses.</param>
    /// <returns>Null if the store accepts writes, otherwise the cause.</returns>
    public async ValueTask<string?> RunAsync(Func<LockKey, StoreEffect, ValueTask<StoreReply>> write, LockKey spare)
    {
        var effect = new StoreEffect
        {
            Verb = StoreVerb.Place,
            Lease = _lease,
            OldLeftAtMost = TimeSpan.MaxValue,
            Token = new FencingToken(time.UnixMicroseconds()),
            TokenBlock = 1,
            Ttl = Ttl,
            Request = RequestId.New(),
        };

        // A refusal also shows that the store works.
        var reply = await write($"{spare}/{_name}", effect).ConfigureAwait(false);
        return reply.Outcome == StoreOutcome.Failed ? reply.Cause ?? "no answer from the store" : null;
    }
}
