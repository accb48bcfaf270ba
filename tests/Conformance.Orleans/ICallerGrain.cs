namespace LockActors.Conformance.Orleans;

/// <summary>A grain of an application, as which a case makes its calls.</summary>
public interface ICallerGrain : IGrainWithGuidKey
{
    /// <summary>Makes the activation known to <see cref="CallerGrain.ActivateAsync"/>.</summary>
    Task RegisterAsync();
}
