namespace LockActors.Redis;

/// <summary>Hears what masters reply.</summary>
internal interface IReplyTo
{
    /// <summary>A master has replied, or failed to. Called once for each call, on the thread that brought the reply:
    /// must not block.</summary>
    /// <param name="master">The number under which the master was called.</param>
    /// <param name="reply">What it said.</param>
    void OnReply(int master, in MasterReply reply);
}
