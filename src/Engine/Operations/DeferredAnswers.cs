namespace LockActors.Engine;

/// <summary>The answers to releases, revokes and cancellations that wait until the lease store has made the change.
/// Until then other processes would find the lock taken, and a crash would leave it so.</summary>
internal struct DeferredAnswers
{
    private CallsAwaitingStore<Entry> _answers;

    public readonly bool Any => _answers.Any;

    public void Add(in Answer answer) => _answers.Add(
        new(answer.Call, answer.Kind, answer.Request, answer.HoldsLeft, answer.StaysHeldFor, answer.IsRepeated)
        {
            IsIdempotent = answer.IsIdempotent,
        });

    /// <summary>Adds the answer to a revoke that succeeds only if the store gets it.</summary>
    public void AddRevoke(CallId call) =>
        _answers.Add(new() { Call = call, Kind = AnswerKind.Revoked, NeedsStore = true });

    /// <summary>Marks all waiting answers as served by the store call that begins now.</summary>
    public void MarkAsked() => _answers.MarkAsked();

    /// <summary>Corrects the number of holds that the releases have left, after a load has found other holds.</summary>
    public void SetHoldsLeft(int count)
    {
        foreach (var entry in _answers.Take(all: true))
        {
            _answers.Add(entry.Kind == AnswerKind.Released ? entry with { HoldsLeft = count } : entry);
        }
    }

    /// <summary>Sends the answers that the completed store call served.</summary>
    public void SendAsked(Decision decision)
    {
        foreach (ref readonly var entry in _answers.Asked)
        {
            decision.Add(entry.ToAnswer(awaitsStore: false));
        }

        _answers.RemoveAsked();
    }

    /// <summary>Sends all answers, because the store has all changes.</summary>
    public void SendAll(Decision decision)
    {
        MarkAsked();
        SendAsked(decision);
    }

    /// <summary>Sends the answers that do not depend on the store's reply. It is used while the store is failing.
    /// </summary>
    public void SendUnwritten(Decision decision)
    {
        foreach (var entry in _answers.Take(static entry => !entry.NeedsStore))
        {
            decision.Add(entry.ToAnswer(awaitsStore: true));
        }
    }

    /// <summary>Reports an unknown outcome to the revokes that need the store.</summary>
    public void FailRevokes(Decision decision)
    {
        foreach (var entry in _answers.Take(static entry => entry.NeedsStore))
        {
            decision.Reply(entry.Call, AnswerKind.Unavailable);
        }
    }

    private readonly record struct Entry(
        CallId Call, AnswerKind Kind, RequestId Request, int HoldsLeft, TimeSpan HeldFor, bool IsRepeated)
    {
        public bool NeedsStore { get; init; }

        public bool IsIdempotent { get; init; }

        public Answer ToAnswer(bool awaitsStore) => new()
        {
            Call = Call,
            Kind = Kind,
            Request = Request,
            HoldsLeft = HoldsLeft,
            StaysHeldFor = HeldFor,
            IsRepeated = IsRepeated,
            AwaitsStore = awaitsStore,
            IsIdempotent = awaitsStore && IsIdempotent,
        };
    }
}
