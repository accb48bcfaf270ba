using LockActors.Contracts;
using Orleans.Placement;

namespace LockActors.CallerSilo;

/// <summary>Runs on its client's gateway.</summary>
[PreferLocalPlacement]
internal sealed class CallerGrain : Grain, ICallerGrain
{
    public Task ActivateAsync() => Task.CompletedTask;

    public Task<CallResult> CallAsync(LockCall call) =>
        call.RunAsync(options => GrainFactory.GetGrain<ILockGrain>(call.Key).AcquireAsync(options, default));
}
