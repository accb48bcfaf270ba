using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A grain and its standby, both of which serve one key.</summary>
public abstract class GrainAndStandby
{
    private int _lastLease = 100;

    private protected GrainAndStandby()
    {
        Grain = Key.Start();
        Grain.Load(null);
        Standby = Key.Start();
    }

    private protected Activations Key { get; } = new();

    private protected Rig Grain { get; }

    private protected Rig Standby { get; }

    /// <summary>A try-acquire as a lock client sends it over Orleans.</summary>
    private protected static LockRequest Request(int number, LockMode mode = LockMode.Exclusive) => new()
    {
        Id = Some.Request(number),
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? 2 : 0,
        Ttl = TimeSpan.FromSeconds(30),
        NeedsConfirm = true,
        AlwaysConfirms = true,
    };

    private protected static LockRequest InScope(int number) =>
        Request(number) with { ReentrancyScope = Some.Scope("a") };

    private protected static LockRequest Upgrade(LeaseId lease) => Request(2, LockMode.Upgradeable) with
    {
        Raises = lease,
        Wait = TimeSpan.FromSeconds(3),
        Hold = TimeSpan.FromSeconds(3),
    };

    private protected static LockRequest Overdue(LockRequest request) => request with { IsOverdue = true };

    /// <summary>Each call brings a new lease id, as at an actor.</summary>
    private protected Answer Acquire(Rig at, LockRequest request)
    {
        var sent = at == Standby ? request with { Standby = StandbyKind.Plain } : request;
        return Assert.Single(Key.Run(at, rig => rig.Acquire(sent, Some.Lease(++_lastLease))));
    }

    /// <summary>Acquires, and confirms the grant if it is provisional.</summary>
    private protected LeaseId Hold(Rig at, LockRequest request)
    {
        var grant = Acquire(at, request);
        Assert.Equal(AnswerKind.Granted, grant.Kind);
        if (!grant.Confirmed)
        {
            Assert.Equal(AnswerKind.Renewed, Key.Ask(at, rig => rig.Confirm(grant.Lease, request.Id)));
        }

        return grant.Lease;
    }

    private protected void Renew(Rig at, LeaseId lease) =>
        Assert.Equal(AnswerKind.Renewed, Key.Ask(at, rig => rig.Renew(lease)));

    private protected Answer Release(Rig at, LeaseId lease, int hold) =>
        Key.Run(at, rig => rig.Release(lease, Some.Request(hold))).Only(AnswerKind.Released);

    /// <summary>Lets time pass, in which no activation runs.</summary>
    private protected void Pass(double seconds)
    {
        Key.Now += TimeSpan.FromSeconds(seconds);
        Grain.Now = Standby.Now = Key.Now;
    }

    /// <summary>Lets the confirm window end at one activation.</summary>
    private protected void PassConfirmWindow(Rig at)
    {
        Key.Now += 2 * LockLimits.Default.ConfirmWindow;
        Key.Run(at, static rig => rig.Expire());
    }

    /// <summary>What a third activation answers to the try-acquire of another caller.</summary>
    private protected AnswerKind TryAsRival(LockMode mode = LockMode.Exclusive) =>
        Acquire(Key.Start(), Request(99, mode)).Kind;

    /// <summary>Completes the store calls of a command, while the store admits no holder.</summary>
    private protected Answer[] RunInGracePeriod(Rig rig, Answer[] answers)
    {
        while (rig.Effect.Verb != StoreVerb.None)
        {
            var isExtended = rig.Effect is { Verb: StoreVerb.Extend, Ttl.Ticks: > 0 }
                && Key.Store.Apply(rig.Effect, Key.Now).Outcome == StoreOutcome.Done;
            answers = [.. answers, .. isExtended ? rig.ExtendedForHoldersOnly() : rig.AnswerFrom(Key.Store)];
        }

        return answers;
    }
}
