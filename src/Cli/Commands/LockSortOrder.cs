namespace LockActors.Cli.Commands;

/// <summary>The sort order of a list of locks.</summary>
internal enum LockSortOrder
{
    /// <summary>The lock that is held longest.</summary>
    Held,

    /// <summary>The lock that a request has waited for longest.</summary>
    Wait,

    /// <summary>The lock with the most waiters.</summary>
    Waiters,
}
