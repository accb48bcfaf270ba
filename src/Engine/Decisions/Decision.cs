using System.ComponentModel;
using System.Runtime.InteropServices;

namespace LockActors.Engine;

/// <summary>The output of one command of a <see cref="LockMachine"/>: answers, events, a store call and the next
/// deadline. It is valid until <see cref="Return"/> or the next command.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Decision
{
    /// <summary>The value of <see cref="Deadline"/> when no timer is needed: <see cref="TimeSpan.MaxValue"/>.</summary>
    public static readonly TimeSpan NoDeadline = TimeSpan.MaxValue;

    // Pooled by thread, not by machine: a process has many machines and few threads.
    [ThreadStatic]
    private static Decision? _spare;

    // Most decisions have one of each.
    private readonly List<Answer> _answers = new(1);
    private readonly List<Fact> _facts = new(1);
    private StoreEffect _effect;

    internal Decision()
    {
    }

    /// <summary>The answers to deliver, in order.</summary>
    public ReadOnlySpan<Answer> Answers => CollectionsMarshal.AsSpan(_answers);

    /// <summary>The events to record for monitoring, in order.</summary>
    public ReadOnlySpan<Fact> Facts => CollectionsMarshal.AsSpan(_facts);

    /// <summary>The call to make to the lease store. Its outcome must be reported to the machine before it requests
    /// another.</summary>
    public ref readonly StoreEffect Effect => ref _effect;

    /// <summary>The monotonic time at which to call <see cref="LockMachine.Expire"/>.</summary>
    public TimeSpan Deadline { get; internal set; } = NoDeadline;

    /// <summary>Returns the decision to this thread's pool, after which the caller must not use it. Omitting the call
    /// only costs an allocation.</summary>
    public void Return()
    {
        Clear();
        _spare = this;
    }

    /// <summary>Takes an empty decision from this thread's pool.</summary>
    internal static Decision Rent()
    {
        var decision = _spare ?? new Decision();
        _spare = null;
        return decision;
    }

    private void Clear()
    {
        _answers.Clear();
        _facts.Clear();
        _effect = default;
    }

    internal void Add(in Answer answer) => _answers.Add(answer);

    internal void Note(in Fact fact) => _facts.Add(fact);

    internal void Do(in StoreEffect effect)
    {
        Invariant.Require(_effect.Verb == StoreVerb.None);
        _effect = effect;
    }
}
