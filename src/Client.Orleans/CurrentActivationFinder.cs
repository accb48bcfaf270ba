using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Finds the grain activation that the current thread is running.</summary>
internal static class CurrentActivationFinder
{
    /// <param name="contexts">Null on an Orleans client.</param>
    public static GrainLockOwner? Current(IGrainContextAccessor? contexts)
    {
        // Outside a grain, a silo returns the context of its hosted client, which counts as deactivated. Grain
        // services count as deactivated too.
        if (contexts?.GrainContext is not { Deactivated.IsCompleted: false } context || context.GrainId.IsClient())
        {
            return null;
        }

        if (context.GetComponent<GrainLockOwner>() is not { } activation)
        {
            activation = new GrainLockOwner(GrainHolderName.Of(context.GrainId));
            context.SetComponent(activation);
            context.Deactivated.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(activation.Dispose);
        }

        return activation;
    }
}
