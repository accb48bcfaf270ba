using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.TestKit.Batches;

/// <summary>The machine of one lock service with its clients. A step is a call of a client, a half of a store call, or
/// a crash.</summary>
internal sealed class DrivenService(SemaphoreHistory history, ILeaseStore store, uint service, bool recordsHolders)
{
    /// <summary>The requests that have not been answered. Their clients repeat them after a crash.</summary>
    private readonly List<LockRequest> _asking = [];

    /// <summary>In half of the histories its wall clock is ahead, so that the other service proposes tokens in vain.
    /// </summary>
    private readonly long _skew = service == 2 ? history.Random.Next(2) * 20_000 : 0;

    private LockMachine _machine = NewMachine(service, recordsHolders);
    private StoreEffect _effect;
    private Func<Decision>? _reply;
    private long _lastCall;

    private Moment Now => new(history.Now, (history.Now.Ticks / TimeSpan.TicksPerMicrosecond) + _skew);

    public async Task TakeStepAsync()
    {
        history.Now += TimeSpan.FromMilliseconds(history.Random.Next(10));
        var held = history.Held.FindAll(each => each.Lease.Service == service);
        switch (history.Random.Next(40))
        {
            case < 7 when _asking.Count < SemaphoreHistory.Limit:
                for (var more = history.Random.Next(1, 5); more > 0; more--)
                {
                    _asking.Add(history.NewRequest());
                    await AskAsync(_asking[^1]);
                }

                break;
            case < 17 when held.Count > 0:
                var grant = held[history.Random.Next(held.Count)];
                history.Held.Remove(grant);
                await FollowAsync(_machine.Release(new(++_lastCall), grant.Lease, null, Now));
                break;
            case 17 when _asking.Count > 0:
                var request = _asking[history.Random.Next(_asking.Count)];
                _asking.Remove(request);
                await FollowAsync(_machine.Cancel(new(++_lastCall), request.Id, Now));
                break;
            case 18 when _effect.Verb != StoreVerb.None:
                await EndStoreCallAsync(() => _machine.StoreFailed(Now));
                break;
            case 19 when recordsHolders:
                await RestartAsync();
                break;
            default:
                await AdvanceStoreCallAsync();
                break;
        }
    }

    private static LockMachine NewMachine(uint service, bool recordsHolders) =>
        new(recordsHolders ? StoreMode.SiloWithJournals : StoreMode.Silo, LockLimits.Default, placesUnseen: true)
        {
            Service = service,
            SharesReaders = true,
        };

    private Task AskAsync(LockRequest request) =>
        FollowAsync(_machine.Acquire(new(++_lastCall), request, LeaseId.New(), Now));

    private async Task RestartAsync()
    {
        _machine = NewMachine(service, recordsHolders);
        _effect = default;
        _reply = null;
        foreach (var request in _asking.ToArray())
        {
            await AskAsync(request);
        }
    }

    /// <summary>Lets the store apply the call in flight, or else delivers its reply.</summary>
    private async Task AdvanceStoreCallAsync()
    {
        if (_reply is { } reply)
        {
            await EndStoreCallAsync(reply);
        }
        else if (_effect.Verb == StoreVerb.None)
        {
            await FollowAsync(_machine.Expire(Now));
        }
        else if (_effect.Verb == StoreVerb.Load)
        {
            var state = await LoadAsync();
            _reply = () => _machine.StoreLoaded(state.Leases, state.Fence, Now);
        }
        else
        {
            await ChangeStoreAsync();
        }
    }

    private async Task ChangeStoreAsync()
    {
        var reply = await (_effect.Verb switch
        {
            StoreVerb.Extend => store.ExtendAsync(history.Key, _effect),
            StoreVerb.Remove => store.RemoveAsync(history.Key, _effect),
            _ => store.PlaceAsync(history.Key, _effect),
        });
        history.Require(reply.Outcome != StoreOutcome.Failed, $"the store failed with {reply.Cause}");
        _reply = reply.Outcome == StoreOutcome.Done
            ? () => _machine.StoreDone(Now, reply.Joined, reply.OthersWait, reply.Permits, reply.Fence)
            : () => _machine.StoreRefused(reply.Refusal, Now);
        if (reply.Outcome == StoreOutcome.Done && _effect.Batch is { Quotas: [var first, .., var last] })
        {
            history.Batches.ServedInFull += reply.Permits == last ? 1 : 0;
            history.Batches.ServedInPart += reply.Permits >= first && reply.Permits < last ? 1 : 0;
        }

        Array.ForEach((await LoadAsync()).Leases, history.CheckJournal);
    }

    private Task EndStoreCallAsync(Func<Decision> report)
    {
        _effect = default;
        _reply = null;
        return FollowAsync(report());
    }

    private async Task FollowAsync(Decision decision)
    {
        _effect = decision.Effect.Verb == StoreVerb.None ? _effect : decision.Effect;
        foreach (var answer in decision.Answers.ToArray())
        {
            var isFinal = answer.Kind != AnswerKind.Queued;
            var wasAsking = isFinal && _asking.RemoveAll(each => each.Id == answer.Request) > 0;
            if (wasAsking && answer.Kind == AnswerKind.Granted)
            {
                var stored = Array.Find((await LoadAsync()).Leases, each => answer.Lease.IsIn(each.Lease));
                history.OnGranted(answer, stored, recordsHolders);
            }
        }
    }

    private async Task<StoredState> LoadAsync()
    {
        var state = await store.LoadAsync(history.Key);
        history.Require(state.IsKnown, $"the store failed with {state.Cause}");
        return state;
    }
}
