using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Activations of one key that share a store and a clock. An activation that is no longer called has crashed.
/// </summary>
internal sealed class Activations
{
    public SimLeaseStore Store { get; private set; } = new();

    public TimeSpan Now { get; set; } = TimeSpan.FromSeconds(1000);

    /// <param name="recordsHolders">False for release 0.6, or for an application's own store.</param>
    public Rig Start(bool recordsHolders = true, LockLimits? limits = null)
    {
        Now += TimeSpan.FromMilliseconds(1);
        return new(limits, manualStore: true, durable: true, recordsHolders: recordsHolders) { Now = Now };
    }

    /// <summary>Replaces the store with an earlier copy, or an empty one.</summary>
    public void GoBackTo(SimLeaseStore earlier) => Store = earlier;

    /// <summary>Promotes a replica, and starts an activation that loads its lease.</summary>
    /// <param name="replica">An earlier copy of <see cref="Store"/>.</param>
    /// <param name="storedPermits">The permits that the replica has for the lease; 0 if it does not count them.</param>
    public Rig StartAfterFailover(SimLeaseStore replica, int storedPermits = 0)
    {
        Store = replica;
        var next = Start();
        next.Load(Store.Load(Now).Lease! with { MayHaveEnded = true, Permits = storedPermits }, Store.Fence);
        return next;
    }

    /// <summary>Runs a command, and the store calls that follow from it.</summary>
    /// <returns>The answers to calls.</returns>
    public Answer[] Run(Rig rig, Func<Rig, Answer[]> command)
    {
        rig.Now = Now;
        List<Answer> answers = [.. command(rig)];
        for (var calls = 0; rig.Effect.Verb != StoreVerb.None; calls++)
        {
            Assert.True(calls < 500, "The machine keeps calling the store.");
            answers.AddRange(rig.AnswerFrom(Store));
        }

        return [.. answers.Where(static answer => !answer.Call.IsNone)];
    }

    public Answer Take(Rig rig, int request, int limit = 2, double ttl = 30) =>
        Run(rig, each => each.Take(request, limit, ttl: ttl)).Only(AnswerKind.Granted);

    /// <summary>Runs a command, and returns the kind of its only answer.</summary>
    public AnswerKind Ask(Rig rig, Func<Rig, Answer[]> command) => Assert.Single(Run(rig, command)).Kind;
}
