namespace LockActors.Actors;

/// <summary>A lease store whose other processes read an <see cref="IdleTag"/>, and may ask for such a lease.</summary>
internal interface IRecallingStore
{
    /// <summary>Raised when another process wants a lock. Default: never.</summary>
    event Action<LockKey>? Wanted
    {
        add { }
        remove { }
    }

    /// <summary>Where this process hears of that.</summary>
    ushort Address => 0;

    /// <summary>Begins to listen, and tells whether recalls are heard already. Default: never.</summary>
    bool Listen() => false;
}
