using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Unrouted;

/// <summary>A client process, which reports what it is told to the <see cref="HoldChecker"/>.</summary>
internal sealed class Caller
{
    private readonly UnroutedSimulation _run;
    private readonly OrleansLockService _service;
    private readonly LockClient _client;

    /// <param name="only">The silo that gets all of its calls. Default: any silo.</param>
    public Caller(UnroutedSimulation run, string name, UnroutedSilo? only = null)
    {
        _run = run;
        Node = run.NewNode(name);
        var grains = GrainFactory.For(
            run.Calls.ReferenceFor(Node, only), observer => run.Network.ReferenceTo(observer, Node));
        _service = new(grains, null, Node);
        var options = new LockClientOptions { Holder = name, MaxLocalHandoffs = 0 };
        _client = new(_service, options, Node, new Logger<LockClient>(run.Log));
    }

    public Node Node { get; }

    private TimeSpan Now => _run.Simulator.Now;

    /// <param name="cancelAfter">When the caller cancels. Default: never.</param>
    /// <returns>Null if the acquire was refused or cancelled, or has failed.</returns>
    public async Task<Hold?> TryAcquireAsync(AcquireOptions options, TimeSpan? cancelAfter = null)
    {
        var (askedAt, scope) = (Now, options.ReentrancyScope);
        var outer = _run.Holds.Valid.FirstOrDefault(hold => !scope.IsNone && hold.Scope == scope);
        Note($"asks for {options.Mode}{(outer is null ? "" : " (re-entry)")}, wait {options.Wait.TotalSeconds:0.0} s");
        using var cancel = new CancellationTokenSource(cancelAfter ?? Timeout.InfiniteTimeSpan, Node);
        ILockHandle? handle = null;
        var failure = await CatchAsync(async () => handle = await _client.TryAcquireAsync(
            Some.Key, options with { Ttl = _run.Settings.Ttl, DetectDeadlocks = false }, cancel.Token));
        if (handle is null)
        {
            Note("does not get the lock");
            if (outer is not null && failure is not OperationCanceledException)
            {
                _run.Holds.OnReentryFailed(outer, this, askedAt, isUnavailable: failure is not null);
            }

            return null;
        }

        var acquired = new Hold(this, handle, options, askedAt);
        Note($"HOLDS {handle.Mode}, token {handle.Token.Value}, valid for {handle.ValidFor.TotalSeconds:0.0} s");
        _run.Holds.OnAcquired(acquired);
        return acquired;
    }

    public async Task<bool> TryUpgradeAsync(Hold hold, TimeSpan wait, TimeSpan? cancelAfter)
    {
        Note($"upgrades, wait {wait.TotalSeconds:0.0} s");
        using var cancel = new CancellationTokenSource(cancelAfter ?? Timeout.InfiniteTimeSpan, Node);
        var isUpgraded = false;
        try
        {
            await CatchAsync(async () => isUpgraded = await hold.Handle.TryUpgradeAsync(wait, cancel.Token));
        }
        catch (LockRejectedException)
        {
            _run.Holds.OnUpgradeRejected(hold);
        }

        Note(isUpgraded ? $"HOLDS the upgrade, token {hold.Handle.Token.Value}" : "GIVES UP the upgrade");
        if (isUpgraded)
        {
            _run.Holds.OnGranted(hold);
        }
        else
        {
            _run.Holds.LastAbandonedUpgradeAt = _run.Simulator.Now;
        }

        return isUpgraded;
    }

    public async Task RenewAsync(Hold hold)
    {
        if (await CatchAsync(() => hold.Handle.RenewAsync().AsTask()) is null)
        {
            _run.Holds.OnRenewed(hold);
        }
    }

    /// <returns>Whether the release has completed, and the lock was still held.</returns>
    public async Task<bool> ReleaseAsync(Hold hold)
    {
        var (releasedAt, wasValid, wasHeld) = (Now, hold.IsValid, false);
        Note("releases");
        hold.IsReleased = true;
        var failure = await CatchAsync(async () => wasHeld = await hold.Handle.ReleaseAsync());
        Note($"has released: {wasHeld}");
        if (wasValid && !wasHeld && failure is null)
        {
            _run.Holds.OnReleaseDenied(hold, releasedAt);
        }

        return wasHeld;
    }

    public async Task RevokeAsync(Hold hold)
    {
        Note($"REVOKES {hold}");
        await _service.RevokeAsync(Some.Key, hold.Handle.Token);
    }

    /// <summary>Ends the process. The messages that it has sent still arrive.</summary>
    public void Exit()
    {
        Note("EXITS");
        Node.Kill();
    }

    public override string ToString() => $"{Node}";

    private async Task<Exception?> CatchAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (Exception error) when (
            error is LockUnavailableException or LockLostException or OperationCanceledException)
        {
            Note($"catches {error.GetType().Name}");
            return error;
        }
    }

    private void Note(string text) => _run.Trail?.Add($"{Node} {text}");
}
