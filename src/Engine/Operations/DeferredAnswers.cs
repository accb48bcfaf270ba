namespace LockActors.Engine;

/// <summary>The answers to releases, revokes and cancellations that wait until the lease store has made the change.
/// Until then other processes would find the lock taken, and a crash would leave it so.</summary>
internal struct DeferredAnswers
{
    private CallsAwaitingStore<Entry> _answers;

    public readonly bool Any => _answers.Any;

    public void Add(in Answer answer) => _answers.Add(
        new(answer.Call, answer.Kind, answer.Request, answer.HoldsLeft, answer.StaysHeldFor, answer.IsRepeated));

    /// <summary>The store call that begins now serves all answers so far.</summary>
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
    public void SendAsked(Decision decision, bool awaitsStore = false)
    {
        foreach (var (call, kind, request, holdsLeft, heldFor, isRepeated) in _answers.Asked)
        {
            decision.Add(new Answer
            {
                Call = call,
                Kind = kind,
                Request = request,
                HoldsLeft = holdsLeft,
                StaysHeldFor = heldFor,
                IsRepeated = isRepeated,
                AwaitsStore = awaitsStore,
            });
        }

        _answers.RemoveAsked();
    }

    public void SendAll(Decision decision, bool awaitsStore)
    {
        MarkAsked();
        SendAsked(decision, awaitsStore);
    }

    private readonly record struct Entry(
        CallId Call, AnswerKind Kind, RequestId Request, int HoldsLeft, TimeSpan HeldFor, bool IsRepeated);
}
