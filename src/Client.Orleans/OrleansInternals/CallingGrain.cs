namespace LockActors.Client.Orleans;

/// <summary>The grain that has made a call, if any. Orleans names it as a message's source only on its scheduler, and
/// call filters may judge by that source.</summary>
internal readonly struct CallingGrain(IGrainContext? grain)
{
    /// <summary>A grain that blocks until its call returns never gets to send it.</summary>
    private static readonly TimeSpan TurnTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Starts a call on the grain's scheduler, or here if that stays busy.</summary>
    public async Task<T> SendAsync<T>(Func<Task<T>> send)
    {
        var call = new Lazy<Task<T>>(send);
        if (grain is not null && !grain.GrainId.IsClient())
        {
            var turn = new Task(() => _ = call.Value, TaskCreationOptions.RunContinuationsAsynchronously);
            grain.Scheduler.QueueTask(turn);
            await turn.WaitAsync(TurnTimeout, SystemClock.Of(grain.ActivationServices))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await call.Value.ConfigureAwait(false);
    }
}
