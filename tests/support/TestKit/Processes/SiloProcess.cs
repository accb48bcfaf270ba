namespace LockActors.TestKit;

/// <summary>Starts silos in processes of their own on ports that a test must know beforehand.</summary>
public static class SiloProcess
{
    public const string Listening = "LockActors (silo) listening on ";

    private const int StartAttempts = 5;

    /// <summary>Starts a silo and waits until it listens. When another program takes one of its ports before the silo
    /// does, the silo starts again on others.</summary>
    /// <param name="ports">How many ports it needs.</param>
    /// <param name="argumentsOf">Its arguments for these ports.</param>
    public static async Task<(ChildProcess Process, Uri Address, int[] Ports)> StartAsync(
        int ports, Func<int[], IEnumerable<string>> argumentsOf)
    {
        for (var attempt = 1; ; attempt++)
        {
            var found = FreePorts.Find(ports);
            var process = new ChildProcess(Executables.OfThisBuild("LockActors.Silo", argumentsOf(found)));
            try
            {
                return (process, new Uri(await process.HearAsync(Listening)), found);
            }
            catch (InvalidOperationException) when (attempt < StartAttempts && HasLostItsPorts(process))
            {
                process.Dispose();
            }
        }
    }

    /// <summary>Whether a process ended because a port was in use.</summary>
    public static bool HasLostItsPorts(ChildProcess process) =>
        process.Lines.Any(static line => line.Contains(" is in use;", StringComparison.Ordinal));
}
