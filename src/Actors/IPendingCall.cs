using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>A call that waits for its answer. Its caller goes on outside the actor's turn.</summary>
internal interface IPendingCall
{
    /// <summary>Takes the answer, for <see cref="Answer"/>.</summary>
    void Take(in Answer answer);

    /// <summary>Lets the caller go on, on this thread if that is one of the pool. Not within a turn.</summary>
    void Answer();

    /// <summary>Lets the caller go on, on a thread of the pool.</summary>
    void AnswerLater(in Answer answer);
}
