namespace LockActors;

/// <summary>How a lease shares its lock with others.</summary>
public enum LockMode
{
    /// <summary>One holder at a time. The default.</summary>
    Exclusive = 0,

    /// <summary>Any number of holders at a time, and no exclusive one beside them: what readers take where a writer
    /// takes the lock exclusively. Holders at the same time have the same fencing token.</summary>
    Shared = 1,

    /// <summary>Like <see cref="Shared"/>, for one holder at a time who may become the exclusive one without letting
    /// go.</summary>
    Upgradeable = 2,

    /// <summary>As many holders at a time as there are permits. Their fencing tokens tell them apart, and cannot
    /// fence.</summary>
    Semaphore = 3,
}
