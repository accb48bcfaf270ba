using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Redis;

/// <summary>One lock that this process waits for.</summary>
/// <param name="name">The name of the lock's key.</param>
/// <param name="polls">Throttles the polls of all locks that this process waits for.</param>
/// <param name="onFreed">Has the actor look again.</param>
/// <param name="onEnd">Ends the place.</param>
internal sealed class LinePlace(string name, PollThrottle polls, Action onFreed, Action<LinePlace> onEnd) : IDisposable
{
    private readonly PollThrottle.Ticket _ticket = new();
    private int _heard;

    public string Name => name;

    /// <summary>Whether Redis may have this process in the line.</summary>
    public bool IsInLine { get; set; } = true;

    /// <summary>Tells of the end of the key by itself, where Redis does.</summary>
    public KeyWatch? Watch { get; set; }

    /// <summary>How often it was told that the lock may be free.</summary>
    public int Heard => Volatile.Read(ref _heard);

    /// <summary>Redis reported that the lock may be free.</summary>
    public void OnFreed()
    {
        polls.Expedite(_ticket);
        RequestPoll();
    }

    public void RequestPoll()
    {
        Interlocked.Increment(ref _heard);
        onFreed();
    }

    /// <summary>Makes a waiter's call when the throttle admits it.</summary>
    public async ValueTask<StoreReply> PollAsync(
        StoreEffect effect, TimeProvider time, Func<StoreEffect, ValueTask<StoreReply>> call)
    {
        var queuedAt = time.Monotonic();
        if (await polls.EnterAsync(_ticket).ConfigureAwait(false) is { } failure)
        {
            return StoreReply.Unanswered(failure);
        }

        var reply = StoreReply.Failed;
        try
        {
            // The position in the wait queue follows from the time waited.
            var waited = effect.WaitedFor + (time.Monotonic() - queuedAt);
            reply = await call(effect with { WaitedFor = waited }).ConfigureAwait(false);
        }
        finally
        {
            polls.Exit(_ticket, reply.Outcome == StoreOutcome.Failed ? reply.Cause ?? "no answer" : null);
        }

        if (reply.Outcome == StoreOutcome.Refused
            && (effect.Verb == StoreVerb.Extend || reply.Refusal.Kind != StoreRefusalKind.HeldByOther))
        {
            // The holder is gone, so the next call takes the lock.
            polls.Expedite(_ticket);
        }

        return reply;
    }

    public void Dispose()
    {
        Watch?.Dispose();
        onEnd(this);
    }
}
