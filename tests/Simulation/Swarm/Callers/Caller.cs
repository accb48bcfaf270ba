using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>Code of an application in one process. It tells the <see cref="Checker"/> what it asks for, and what it is
/// told.</summary>
internal abstract class Caller(World world, CallerKind kind, Node node, string name)
{
    public static LockKey Key => Some.Key;

    public World World => world;

    public CallerKind Kind => kind;

    public Node Node => node;

    /// <summary>The grain in whose turns it runs, if any.</summary>
    public GrainActivation? Grain { get; init; }

    /// <summary>The silos whose HTTP API it has called.</summary>
    public IReadOnlyCollection<Node> Servers { get; init; } = [];

    /// <summary>Identifies its lock service: its own process, or null for the cluster.</summary>
    public Node? Service => kind == CallerKind.Direct ? node : null;

    /// <summary>Whether it takes read locks and permits. If the store has only one lease, they are left to the cluster.
    /// </summary>
    public bool MayShare => kind != CallerKind.Direct
        || (world.Settings.Has(Switch.SharingServices)
            && world.Settings.Store is StoreKind.Redis or StoreKind.LeaseFile);

    public bool HasHandles => kind != CallerKind.Protocol;

    public bool IsRunning => !node.IsGone && Grain?.Deactivated.IsCompleted != true;

    /// <param name="cancelAfter">When the caller cancels. Default: never.</param>
    /// <returns>Null if the acquire was refused or cancelled, or has failed.</returns>
    public Task<HeldLock?> TryAcquireAsync(AcquireOptions options, TimeSpan? cancelAfter = null) => RunAsync(async () =>
    {
        var claim = world.Checker.OnAsked(
            this, HasHandles ? options : options with { MinHold = TimeSpan.Zero, KeepIdle = TimeSpan.Zero });
        using var cancellation = new CancellationTokenSource(cancelAfter ?? Timeout.InfiniteTimeSpan, node);
        HeldLock? held = null;
        var failure = await CatchAsync(async () => held = await AcquireAsync(claim, cancellation.Token));
        if (held is null)
        {
            world.Checker.OnNotGranted(claim, failure);
        }

        return held;
    });

    /// <param name="token">Null revokes any holder.</param>
    public Task RevokeAsync(long? token) => RunAsync(async () =>
    {
        var revoke = world.Checker.OnRevoking(this, token);
        var outcome = RevokeOutcome.Unavailable;
        await CatchAsync(async () => outcome = await SendRevokeAsync(token));
        world.Checker.OnRevoked(revoke, outcome);
        return outcome;
    });

    public Task QueryAsync() => RunAsync(async () =>
    {
        var askedAt = world.Simulator.Now;
        return await CatchAsync(async () => world.Checker.OnShown(this, await IsShownFreeAsync(), askedAt));
    });

    /// <summary>Runs code in this caller, once its process runs.</summary>
    /// <returns>The default value if the caller ends first.</returns>
    public async Task<T?> RunAsync<T>(Func<Task<T?>> code)
    {
        var result = new TaskCompletionSource<T?>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Ended += OnEnded;
        if (IsRunning)
        {
            node.Run(() => world.Watch(Grain?.Turns.RunAsync(RunHereAsync) ?? Task.Run(RunHereAsync)));
        }
        else
        {
            result.SetResult(default);
        }

        var value = await result.Task;
        world.Ended -= OnEnded;
        return value;

        async Task RunHereAsync()
        {
            ApplicationFilter.SetTenant(world);
            try
            {
                result.TrySetResult(await code());
            }
            finally
            {
                result.TrySetResult(default);
            }
        }

        void OnEnded(Node process) => _ = process == node && result.TrySetResult(default);
    }

    /// <summary>Makes a call that may fail in the ways that an application must expect.</summary>
    /// <returns>Its exception, or null.</returns>
    public async Task<Exception?> CatchAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (Exception error) when (IsExpected(error))
        {
            world.Trail?.Add($"{this} catches {error.GetType().Name}: {error.Message}");
            if (error is not OperationCanceledException)
            {
                world.Log.OnFailure($"{this} caught {error.Message}");
            }

            return error;
        }
    }

    public override string ToString() => name;

    protected virtual bool IsExpected(Exception error) =>
        error is LockUnavailableException or LockLostException or OperationCanceledException;

    /// <returns>Null if the lock was refused.</returns>
    protected abstract Task<HeldLock?> AcquireAsync(Claim claim, CancellationToken cancellationToken);

    protected abstract Task<RevokeOutcome> SendRevokeAsync(long? token);

    protected abstract Task<bool> IsShownFreeAsync();
}
