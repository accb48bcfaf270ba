using LockActors.Client;
using LockActors.TestKit.Histories;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Saving;

/// <summary>An application that saves its locks. It releases a saved lock, passes it to another process, revokes it or
/// lets it expire, and then leaves the value to <see cref="EndedLeases"/>.</summary>
internal sealed class SavingClient
{
    /// <summary>How much longer than its TTL a lease may last: the allowance for drift, and up to 0.8 s for each silo
    /// that claims it.</summary>
    private static readonly TimeSpan ExpirySlack = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly SimulationRun _run;
    private readonly SavingScenario _scenario;
    private readonly TimeSpan _ttl;

    public SavingClient(SimulationRun run, SavingScenario scenario, int number)
    {
        _run = run;
        _scenario = scenario;
        _ttl = Simulator.Between(4, 12);
        var node = run.NewNode($"client {number}", TimeSpan.Zero);
        Service = run.NewService(node);
        Worker = new(node, 0, new LockClient(Service, new(), node, new Logger<LockClient>(run.Log)));
    }

    public Worker Worker { get; }

    public ILockService Service { get; }

    private Simulator Simulator => _run.Simulator;

    private Holders Holders => _run.Holders;

    public async Task WorkAsync()
    {
        while (!_run.IsHealed)
        {
            await PauseAsync(2);
            try
            {
                await TakeAsync();
            }
            catch (LockUnavailableException)
            {
                // The outcome is unknown, so a lease may be left behind.
                _run.Log.NoteFault();
            }
        }

        var last = await Holders.TryAcquireAsync(Worker, new() { Ttl = _ttl, Wait = Patience }, CancellationToken.None);
        Assert.True(last is not null, $"a client waited for {Patience} after the last fault");
        await ReleaseAsync(last);
    }

    private async Task TakeAsync()
    {
        var mode = _scenario.DrawMode();
        var options = new AcquireOptions
        {
            Ttl = _ttl,
            Wait = Simulator.Chance(0.85) ? TimeSpan.Zero : Simulator.Between(0.3, 5),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? _scenario.Limit : 0,
            Permits = mode == LockMode.Semaphore ? Simulator.Random.Next(1, _scenario.Limit) : 1,
        };
        if (await Holders.TryAcquireAsync(Worker, options, CancellationToken.None) is not { } handle)
        {
            return;
        }

        await PauseAsync(Simulator.Chance(0.1) ? 15 : 1);
        var saved = await TrySaveAsync(handle);
        await (saved is null ? ReleaseAsync(handle) : UseSavedAsync(handle, saved, Holders.GrantOf(handle)));
    }

    /// <returns>Null for a lock that stays unsaved, by choice or because of a fault.</returns>
    private async Task<SavedLock?> TrySaveAsync(ILockHandle handle)
    {
        try
        {
            if (handle.Mode == LockMode.Upgradeable && Simulator.Chance(0.2))
            {
                await Holders.TryUpgradeAsync(Worker, handle, Simulator.Between(0.3, 3));
            }

            return Simulator.Chance(0.8) ? await handle.SaveAsync() : null;
        }
        catch (Exception error) when (error is LockLostException or LockUnavailableException)
        {
            return null;
        }
    }

    private async Task UseSavedAsync(ILockHandle handle, SavedLock saved, Call grant)
    {
        while (Simulator.Chance(0.4) && await Holders.TryDetachAsync(handle))
        {
            var expiry = Simulator.Now + grant.Ttl!.Value + ExpirySlack;
            grant.Freed = expiry;
            if (_scenario.Revokes && Simulator.Chance(0.3) && await Holders.RevokeAsync(Worker, Service, grant))
            {
                _scenario.Ended.Add(saved, grant, "revoked");
                return;
            }

            if (Simulator.Chance(0.25) || await TryPassOnAsync(saved, grant) is not { } resumed)
            {
                var left = expiry > Simulator.Now ? expiry - Simulator.Now : TimeSpan.Zero;
                Simulator.After(left, () => _scenario.Ended.Add(saved, grant, "expired"));
                return;
            }

            handle = resumed;
        }

        await PauseAsync(1);
        await ReleaseAsync(handle);
        if (grant.Failure is null)
        {
            _scenario.Ended.Add(saved, grant, "released");
        }
    }

    /// <summary>Resumes a detached lock in any process, sometimes just before or after it expires.</summary>
    private async Task<ILockHandle?> TryPassOnAsync(SavedLock saved, Call grant)
    {
        await Task.Delay(Simulator.Between(0, 1) + (Simulator.Chance(0.15) ? _ttl * 0.95 : default), Worker.Process);
        return await Holders.TryResumeAsync(_scenario.DrawWorker(), saved, grant);
    }

    private Task ReleaseAsync(ILockHandle handle) => Holders.ReleaseAsync(handle, disposes: false, TimeSpan.Zero);

    private Task PauseAsync(double mostSeconds) => Task.Delay(Simulator.Between(0, mostSeconds), Worker.Process);
}
