namespace LockActors;

/// <summary>The callers that wait for a lock inside one client, and have no request at the lock service yet, as
/// the polls of a release before 0.10 report them.</summary>
internal interface IClientBacklog
{
    /// <summary>Identifies the backlog, because several requests may report it.</summary>
    long Id { get; }

    int Count { get; }
}
