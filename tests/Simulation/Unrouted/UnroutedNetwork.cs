using LockActors.Contracts;

namespace LockActors.Simulation.Unrouted;

/// <summary>Carries single copies of calls with their request context, their answers, and pushed grants.</summary>
internal sealed class UnroutedNetwork(UnroutedSimulation run)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    private int _openCopies;
    private TimeSpan _lastServedAt;

    /// <summary>For how long no call has been under way, and no silo paused.</summary>
    public TimeSpan QuietFor => _openCopies > 0
        ? TimeSpan.Zero
        : Simulator.Now - (_lastServedAt > run.Pauses.EndsAt ? _lastServedAt : run.Pauses.EndsAt);

    private Simulator Simulator => run.Simulator;

    /// <summary>Sends one copy of a call.</summary>
    /// <param name="mayBeLate">Whether it may be delayed in a router-like run.</param>
    public Task<object?> SendAsync(SentCall call, UnroutedSilo to, bool mayBeLate)
    {
        var answer = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
        call.From.After(ResponseTimeout, () => answer.TrySetException(new TimeoutException("No response.")));
        var name = $"#{call.Number}.{++call.Copies}";
        var isLost = call.From.IsGone || Simulator.Chance(run.Settings.MessageLoss);
        run.Trail?.Add($"  {name} {call.From} -> {to}{(isLost ? " (lost)" : "")}: {run.Formatter.Format(call)}");
        if (!isLost)
        {
            _openCopies++;
            run.Revokes.OnSent(call.Call);
            Simulator.After(Delay(mayBeLate), () => to.Node.Run(() => run.Watch(ServeAsync(name, call, to, answer))));
        }

        return answer.Task.Observed();
    }

    /// <summary>The reference through which silos push to a client.</summary>
    public ILockObserver ReferenceTo(ILockObserver observer, Node client) => Reference.To<ILockObserver>(call =>
    {
        run.Trail?.Add($"  push to {client}: {run.Formatter.Format(call)}");
        Deliver(client, () => run.Watch(call.OnAsync(observer)));
        return Task.FromResult<object?>(null);
    });

    private async Task ServeAsync(string name, SentCall call, UnroutedSilo silo, TaskCompletionSource<object?> answer)
    {
        var age = Simulator.Now - call.SentAt;
        run.Trail?.Add($"  {name} runs at {silo}{(age.TotalSeconds > 0.1 ? $", {age.TotalSeconds:0.000} s old" : "")}");
        call.RestoreContext();
        try
        {
            var result = await silo.ServeAsync(call.Call);
            run.Trail?.Add($"  {name} {silo} answers {call.From}: {run.Formatter.Format(result)}");
            Deliver(call.From, () => answer.TrySetResult(result));
        }
        catch (OrleansException error)
        {
            run.Trail?.Add($"  {name} {silo} throws: {error.Message}");
            Deliver(call.From, () => answer.TrySetException(error));
        }
        finally
        {
            (_openCopies, _lastServedAt) = (_openCopies - 1, Simulator.Now);
            run.Revokes.OnServed(call.Call);
        }
    }

    private void Deliver(Node to, Action receive)
    {
        if (!Simulator.Chance(run.Settings.MessageLoss))
        {
            Simulator.After(Delay(mayBeLate: false), () => to.Run(receive));
        }
    }

    private TimeSpan Delay(bool mayBeLate)
    {
        var isRouterLike = run.Settings.IsRouterLike;
        return (mayBeLate || !isRouterLike) && Simulator.Chance(run.Settings.LateMessages)
            ? Simulator.Between(0.05, isRouterLike || Simulator.Chance(0.8) ? 3 : 45)
            : Simulator.Between(0.0001, 0.005);
    }
}
