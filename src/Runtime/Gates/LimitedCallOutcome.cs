namespace LockActors;

/// <summary>How a call that passed a <see cref="CallLimit"/> ended, which decides whether its duration shows how
/// long calls queue.</summary>
internal enum LimitedCallOutcome
{
    /// <summary>The call failed, timed out or was never sent. Its duration shows nothing.</summary>
    Unanswered,

    /// <summary>The call was answered as soon as it had passed all queues.</summary>
    Answered,

    /// <summary>The call was answered, but may have waited for a holder or a hung store first. It is treated as
    /// answered only if it was prompt.</summary>
    MayHaveWaited,
}
