namespace LockActors.CallerSilo;

/// <summary>A grain of an application, which takes a lock when a test asks it to.</summary>
public interface ICallerGrain : IGrainWithGuidKey
{
    [ResponseTimeout("00:03:00")]
    Task ActivateAsync();

    [ResponseTimeout("00:03:00")]
    Task<CallResult> CallAsync(LockCall call);
}
