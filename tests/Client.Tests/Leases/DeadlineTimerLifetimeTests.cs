using System.Runtime.CompilerServices;

namespace LockActors.Client.Tests;

/// <summary>A timer's callbacks lead to its client and its silo, so the timer thread may keep it alive only while it
/// has a deadline.</summary>
[CollectionDefinition(nameof(DeadlineTimerLifetimeTests), DisableParallelization = true)]
[Collection(nameof(DeadlineTimerLifetimeTests))]
public sealed class DeadlineTimerLifetimeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Timer_ThatIsUnreferenced_LivesOnlyWhileItHasADeadline(bool hasDeadline)
    {
        var timer = Abandon(hasDeadline);

        GC.Collect();

        using var survivor = (IDisposable?)timer.Target;
        Assert.Equal(hasDeadline, survivor is not null);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Abandon(bool hasDeadline)
    {
        var timer = new DeadlineTimer<Owner>(TimeProvider.System, static (_, _) => { }, static _ => { });
        var (owner, due) = (new Owner(), TimeProvider.System.Monotonic() + TimeSpan.FromDays(1));
        timer.Set(owner, due);
        timer.Remove(owner);
        if (hasDeadline)
        {
            timer.Set(owner, due);
        }

        return new WeakReference(timer);
    }

    private sealed class Owner : IDeadlineOwner
    {
        public int DeadlinePlace { get; set; }
    }
}
