using LockActors.Actors;
using LockActors.Jobs;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Jobs;

/// <summary>Instances of a job that is due each night at two, and start an hour before.</summary>
public abstract class JobTestBase : LocalTestBase
{
    private protected static readonly DateTimeOffset Night = new(2026, 1, 1, 2, 0, 0, TimeSpan.Zero);

    private protected static object Unanswered() =>
        new ValueTask<AcquireReply>(new AcquireReply(LockOutcome.Unavailable));

    private protected static Task Hang(CancellationToken stop) => new TaskCompletionSource().Task.WaitAsync(stop);

    private protected LocalLockService NewDurableService() =>
        new(new LocalLockOptions { Store = new SharedLeaseStore(Clock) }, Clock);

    private protected async Task<JobInstance> StartAsync(
        ILockService? service = null,
        object? schedule = null,
        DateTimeOffset? now = null,
        LockedJobOptions? options = null,
        JobInstance? instance = null)
    {
        // A default of the client that must not reach a job.
        var client = new LockClient(service ?? Service, new() { Acquire = new() { Limit = 5 } }, Clock);
        instance ??= new JobInstance();
        await instance.StartAsync(client, now ?? Night.AddHours(-1), schedule ?? "0 2 * * *", options ?? new());
        return instance;
    }

    /// <summary>Starts an instance that begins tonight's run, and is then cut off for good, as if it had died.
    /// </summary>
    private protected async Task<JobInstance> StartDyingAsync(object? schedule = null, LockedJobOptions? options = null)
    {
        var isDead = false;
        var service = Interposed.Before(Service, (_, _) => isDead ? throw new IOException("It is gone.") : null);
        var dying = await StartAsync(service, schedule, Night.AddSeconds(-1), options);
        dying.Work = static _ => Hang(default);
        await dying.AtAsync(Night);
        await dying.UntilRunsAsync(1);
        isDead = true;
        return dying;
    }

    private protected Task UntilWaitingAsync() => Poll.UntilAsync(
        async () => (await Service.GetAsync("job@20260101T020000/turn")).WaiterCount == 1,
        "an instance that waits for its turn",
        TimeSpan.FromMinutes(1));

    /// <summary>Lets the time of the leases pass in steps, until an instance has an outcome.</summary>
    private protected async Task<string> AdvanceToOutcomeAsync(JobInstance instance)
    {
        var outcome = instance.OutcomeAsync();
        await Poll.UntilAsync(
            async () =>
            {
                var waiters = await Service.ListAsync(new LockQuery());
                Clock.Advance(waiters.Locks.Any(static one => one.WaiterCount > 0) ? 1 : 0);
                return outcome.IsCompleted;
            },
            "an outcome",
            TimeSpan.FromMinutes(1));
        return await outcome;
    }
}
