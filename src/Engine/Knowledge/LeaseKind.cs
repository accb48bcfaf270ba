namespace LockActors.Engine;

/// <summary>Who holds a lease, and whether the store lists those holders.</summary>
internal enum LeaseKind : byte
{
    /// <summary>One holder without a re-entrancy scope. A key without a lease has this kind too.</summary>
    Exclusive,

    /// <summary>One holder whose client caches the lease, and is recalled when another one wants it.</summary>
    Cached,

    /// <summary>A re-entrancy scope whose holds only one activation knows.</summary>
    Scope,

    /// <summary>A re-entrancy scope whose holds are in the store.</summary>
    ScopeWithJournal,

    /// <summary>Readers or permits that only one activation knows.</summary>
    Shared,

    /// <summary>Readers or permits that are all in the store.</summary>
    SharedWithJournal,

    /// <summary>Readers or permits that were adopted from a journal which may lack some.</summary>
    SharedWithPartialJournal,
}
