using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>A call filter that tracks the queued requests of a silo. They have no open call, and wait until their grant
/// is pushed.</summary>
/// <param name="findActor">Finds the actor of a key.</param>
/// <param name="onChanged">Called when a call has reached its actor, and when it has returned.</param>
internal sealed class PushAwaitingRequests(Func<LockKey, LockActor?> findActor, Action onChanged)
    : IIncomingGrainCallFilter
{
    private readonly Lock _gate = new();
    private readonly HashSet<RequestId> _queued = [];
    private readonly HashSet<RequestId> _pushed = [];

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _queued.Count(request => !_pushed.Contains(request));
            }
        }
    }

    /// <summary>Forgets the requests of earlier tests.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _queued.Clear();
            _pushed.Clear();
        }
    }

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var call = context.Invoke();
        if (context.Grain is LockGrain && findActor($"{context.TargetId.Key}") is { Activation: LockGrain grain } actor)
        {
            actor.Activation = new PushRecorder(this, grain);
        }

        onChanged();
        await call;
        if (context.Result is AcquireResult { Outcome: LockOutcome.Queued }
            && context.Request.GetArgument(0) is AcquireCall { Observer: not null } acquire)
        {
            Add(_queued, new(acquire.RequestId));
        }
    }

    private void Add(HashSet<RequestId> requests, RequestId request)
    {
        lock (_gate)
        {
            requests.Add(request);
        }

        onChanged();
    }

    private sealed class PushRecorder(PushAwaitingRequests owner, IActorActivation grain) : IActorActivation
    {
        public void Push(in Answer answer)
        {
            owner.Add(owner._pushed, answer.Request);
            grain.Push(answer);
        }

        public void OnRetired() => grain.OnRetired();
    }
}
