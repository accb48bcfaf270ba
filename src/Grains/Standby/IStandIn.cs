namespace LockActors.Grains;

/// <summary>A grain that serves calls in place of another grain, which cannot be reached.</summary>
internal interface IStandIn
{
    /// <summary>Creates an instance of the grain for which it stands in. Call filters may inspect its class and its id.
    /// </summary>
    object CreateOriginal(IGrainContext original);

    /// <summary>Runs a call that the filters have admitted.</summary>
    Task ServeAsync(Func<Task> invoke);
}
