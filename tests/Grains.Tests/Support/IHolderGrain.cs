namespace LockActors.Grains.Tests;

/// <summary>A grain of an application that keeps locks beyond a call.</summary>
public interface IHolderGrain : IGrainWithStringKey
{
    /// <summary>Runs the work that <see cref="HolderGrain.RunAsync"/> has left for it.</summary>
    Task RunAsync(Guid work);

    Task DeactivateAsync();
}
