using LockActors.Client;
using LockActors.TestKit.Histories;

namespace LockActors.Simulation.Saving;

/// <summary>Saved locks that were released or revoked, or have expired. Any client resumes, renews or releases them at
/// any later time, as a grain does that finds an old value in its state.</summary>
internal sealed class EndedLeases(SimulationRun run)
{
    private readonly List<(SavedLock Saved, PresentedLease Lease)> _ended = [];

    private Simulator Simulator => run.Simulator;

    /// <summary>Adds a lease that has ended by now.</summary>
    public void Add(SavedLock saved, Call grant, string state)
    {
        var isCertain = !run.Log.HasFault(grant.Asked, Simulator.Now);
        run.Trail?.Add($"{saved.Secret} is {state}");
        _ended.Add((saved, new(grant) { EndedAt = isCertain ? Simulator.Now : null, State = state }));
    }

    /// <summary>Presents ended leases until the faults are over.</summary>
    public async Task PresentAsync(Worker worker, ILockService service)
    {
        while (!run.IsHealed)
        {
            await Task.Delay(Simulator.Between(0, 4), worker.Process);
            if (_ended.Count > 0)
            {
                // A recent one is more likely to belong to the shared lease that is held now.
                var choices = Simulator.Chance(0.7) ? Math.Min(3, _ended.Count) : _ended.Count;
                var (saved, lease) = _ended[^(1 + Simulator.Random.Next(choices))];
                await PresentAsync(worker, service, saved, lease);
            }
        }
    }

    private async Task PresentAsync(Worker worker, ILockService service, SavedLock saved, PresentedLease lease)
    {
        Assert.True(saved.TryReadSecret(out var id, out var hold));
        if (Simulator.Chance(0.2))
        {
            // If this frees the place of another holder, the rules for that holder report it.
            await service.ReleaseAsync(saved.Key, id, hold);
            return;
        }

        var call = await run.Holders.PresentAsync(worker, lease, Simulator.Chance(0.5) ? ResumeAsync : RenewAsync);
        if (call.Answer != Answer.No && lease.EndedAt is null)
        {
            // The lease that a fault left behind may have been extended.
            run.Log.NoteFault();
        }

        async Task<Answer> ResumeAsync()
        {
            await using var handle = await worker.Client.TryResumeAsync(saved, new AcquireOptions { Wait = saved.Ttl });
            return handle is null ? Answer.No : Answer.Yes;
        }

        async Task<Answer> RenewAsync() => Answers.Of((await service.RenewAsync(saved.Key, id, saved.Ttl)).Outcome);
    }
}
