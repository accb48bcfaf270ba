namespace LockActors.Bench.Systems;

/// <summary>An application's grain, in which one worker takes its locks.</summary>
internal interface IWorkerGrain : IGrainWithGuidKey
{
    [ResponseTimeout("02:00:00")]
    Task RunAsync();
}
