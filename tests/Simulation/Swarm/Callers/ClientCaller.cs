using LockActors.Client;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Simulation.Swarm;

/// <summary>A caller that uses a lock client, over any transport.</summary>
internal sealed class ClientCaller(World world, CallerKind kind, Node node, string name)
    : Caller(world, kind, node, name)
{
    public required ILockService LockService { get; init; }

    public required ILockClient Client { get; init; }

    /// <param name="claim">The claim that was saved, which the new handle continues.</param>
    public Task<HeldLock?> TryResumeAsync(SavedLock saved, Claim claim) => RunAsync<HeldLock>(async () =>
    {
        var resume = World.Checker.OnResuming(this, claim);
        ILockHandle? handle = null;
        var failure = await CatchAsync(async () => handle = await Client.TryResumeAsync(saved));
        var held = handle is null ? null : new HeldHandle(this, resume, handle);
        World.Checker.OnResumed(resume, held, failure);
        return held;
    });

    protected override async Task<HeldLock?> AcquireAsync(Claim claim, CancellationToken cancellationToken)
    {
        var grain = Grain?.ActivationServices.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>(Key.Value);
        var acquire = grain?.TryAcquireAsync(claim.Options, cancellationToken)
            ?? Client.TryAcquireAsync(Key, claim.Options, cancellationToken);
        if (await acquire is not { } handle)
        {
            return null;
        }

        var held = new HeldHandle(this, claim, handle);
        World.Checker.OnGranted(claim, held);
        return held;
    }

    protected override async Task<RevokeOutcome> SendRevokeAsync(long? token) =>
        await LockService.RevokeAsync(Key, token is { } value ? new FencingToken(value) : null);

    protected override async Task<bool> IsShownFreeAsync() => (await LockService.GetAsync(Key)).State == LockState.Free;
}
