namespace LockActors.UpgradeClient;

/// <summary>The commands that the parent process writes to standard input.</summary>
internal static class Input
{
    /// <summary>Waits on a thread of its own, so that the load has the whole thread pool.</summary>
    public static Task<string?> ReadLineAsync() => Task.Factory.StartNew(
        Console.In.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
