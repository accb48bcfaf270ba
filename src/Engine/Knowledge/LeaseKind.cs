namespace LockActors.Engine;

/// <summary>Who holds a lease, and whether the store lists those holders.</summary>
internal enum LeaseKind : byte
{
    /// <summary>One holder without a re-entrancy scope. A key without a lease has this kind too.</summary>
    Exclusive,

    /// <summary>One holder whose client caches the lease. After an unanswered recall, the kind is
    /// <see cref="Exclusive"/> until the lease has been verified.</summary>
    Cached,

    /// <summary>A re-entrancy scope whose holds only one activation knows.</summary>
    Scope,

    /// <summary>A re-entrancy scope whose holds are in the store.</summary>
    ScopeWithJournal,

    /// <summary>Readers or permits of which the store has no journal, or one that may lack some.</summary>
    Shared,

    /// <summary>Readers or permits that are all in the store.</summary>
    SharedWithJournal,
}
