namespace LockActors.Simulation.Stores;

/// <summary>The network path from one process to the store.</summary>
internal interface IStoreLink
{
    Node Node { get; }

    /// <summary>Runs a call at the store, and completes in the process.</summary>
    /// <returns>The default value if the call fails.</returns>
    Task<T> CallAsync<T>(Func<T> call);
}
