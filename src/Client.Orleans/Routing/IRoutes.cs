namespace LockActors.Client.Orleans;

/// <summary>Creates the routes from one process into its cluster.</summary>
internal interface IRoutes
{
    /// <summary>Whether calls can take a detour, which needs every silo to relay calls.</summary>
    bool AreAvailable { get; }

    /// <summary>Whether this process needs no relay silo, because it is a silo with lock grains. It is then the entry
    /// of every route.</summary>
    bool IsEntry { get; }

    /// <summary>The silos with lock grains, apart from this process.</summary>
    IEnumerable<SiloAddress> OtherHosts { get; }

    /// <summary>Creates a route through a random gateway.</summary>
    IRoute NewRoute();

    /// <summary>Creates additional pings for the gateways and silos that random routes may miss in a large cluster.
    /// </summary>
    /// <param name="overdue">Grains whose calls have not been answered.</param>
    IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue);
}
