namespace LockActors.Contracts;

public sealed partial record AcquireCall
{
    /// <summary>The owner name that silos of the first release use for re-entrancy: derived from <see cref="Scope"/>,
    /// or null. Older clients send the holder's name here.</summary>
    [Id(1)]
    internal string? ReentrantOwner { get; init; }

    /// <summary>The <see cref="IClientBacklog.Id"/> of the caller's silo. It is 0 from release 0.10 on.</summary>
    [Id(20)]
    internal long BacklogId { get; init; }

    /// <summary>How many grains wait for this lock on the caller's silo, without a request of their own.</summary>
    [Id(21)]
    internal int BacklogCount { get; init; }

    /// <summary>The holder name that a client of the first release sent in <see cref="ReentrantOwner"/>, or null.
    /// </summary>
    internal string? OwnerAsHolder() => Scope == Guid.Empty ? ReentrantOwner : null;
}
