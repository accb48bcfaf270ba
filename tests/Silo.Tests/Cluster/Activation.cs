using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>One activation of a key on a real lease store, with a clock that the test moves.</summary>
internal sealed class Activation(ILeaseStore store, LockKey key)
{
    private readonly LockMachine _machine = new(LockLimits.Default, awaitsRestore: true);
    private TimeSpan _clock;
    private long _calls;

    /// <summary>Which changes are made without an answer.</summary>
    public StoreVerb LosesReplyTo { get; set; }

    /// <summary>Which changes do not reach the store for now.</summary>
    public StoreVerb Delays { get; set; }

    /// <summary>The last change that was delayed.</summary>
    public StoreEffect Delayed { get; private set; }

    public List<Answer> Answers { get; } = [];

    /// <summary>The wall clock moves too, so that a write after a backoff gets a token well above the last.</summary>
    private Moment Now =>
        new(_clock, (TimeProvider.System.GetUtcNow() + _clock).ToUnixTimeMilliseconds() * 1000);

    public bool HasGranted(LockRequest request) => GrantOf(request).Kind == AnswerKind.Granted;

    public Answer GrantOf(LockRequest request) =>
        Answers.Find(answer => answer.Kind == AnswerKind.Granted && answer.Request == request.Id);

    public async Task LoadAsync()
    {
        var state = StoredState.Unknown;
        await Poll.UntilAsync(
            async () => (state = await store.LoadAsync(key)).IsKnown, "the store's answer", TimeSpan.FromMinutes(1));
        await RunAsync((machine, _, now) => machine.Restore(state.Lease, state.Fence, _clock, now));
    }

    public Task AcquireAsync(LockRequest request) =>
        RunAsync((machine, call, now) => machine.Acquire(call, request, LeaseId.New(), now));

    public Task PassAsync(double seconds)
    {
        _clock += TimeSpan.FromSeconds(seconds);
        return RunAsync(static (machine, _, now) => machine.Expire(now));
    }

    public async Task RunAsync(Func<LockMachine, CallId, Moment, Decision> command)
    {
        var decision = command(_machine, new CallId(++_calls), Now);
        Answers.AddRange(decision.Answers);
        while (decision.Effect is { Verb: not StoreVerb.None } effect)
        {
            Delayed = effect.Verb == Delays ? effect : Delayed;
            var reply = effect.Verb == Delays ? StoreReply.Failed : await SendAsync(effect);
            decision = effect.Verb == LosesReplyTo || reply.Outcome == StoreOutcome.Failed ? _machine.StoreFailed(Now)
                : reply.Outcome == StoreOutcome.Done ? _machine.StoreDone(Now, reply.Joined)
                : _machine.StoreRefused(reply.Refusal, Now);
            Answers.AddRange(decision.Answers);
        }
    }

    /// <summary>The store's clock is the real one, so times tell nothing here: tokens alone must.</summary>
    public ValueTask<StoreReply> SendAsync(StoreEffect effect)
    {
        if (effect.OldLeftAtMost < TimeSpan.MaxValue)
        {
            effect = effect with { OldLeftAtMost = TimeSpan.FromDays(1) };
        }

        return effect.Verb switch
        {
            StoreVerb.Place => store.PlaceAsync(key, effect),
            StoreVerb.Replace => store.ReplaceAsync(key, effect),
            StoreVerb.Extend => store.ExtendAsync(key, effect),
            _ => store.RemoveAsync(key, effect),
        };
    }
}
