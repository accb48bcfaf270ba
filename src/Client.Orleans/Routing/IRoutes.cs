namespace LockActors.Client.Orleans;

/// <summary>The ways from one process into its cluster.</summary>
internal interface IRoutes
{
    /// <summary>Whether calls can take another way than to their grains.</summary>
    bool AreAvailable { get; }

    /// <summary>Whether this process has lock grains, and so is the entry of every route.</summary>
    bool IsEntry { get; }

    /// <summary>Creates a route through a random gateway.</summary>
    IRoute NewRoute();

    /// <summary>Creates pings for the ways that random routes may miss among many gateways.</summary>
    /// <param name="overdue">Grains whose calls have not been answered.</param>
    IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue);
}
