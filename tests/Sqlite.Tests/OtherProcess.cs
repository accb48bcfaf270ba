using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Sqlite.Tests;

/// <summary>This assembly as a second process. Two connections of one process share their POSIX locks and SQLite's
/// shared memory, so they cannot show what separates processes.</summary>
internal static class OtherProcess
{
    private const string Project = "LockActors.Sqlite.Tests";
    private const string Answer = "answer ";

    public static string[] Command { get; } = Executables.WordsOf(Project);

    /// <summary>Opens the file, tries the lock "a", closes the file and exits.</summary>
    /// <param name="path">The lease file.</param>
    /// <param name="command">What starts the process. Default: <see cref="Command"/>.</param>
    /// <param name="verb">"try", or "try-anywhere" to allow a network file system.</param>
    /// <returns>"granted", "busy", or the message of the refusal.</returns>
    public static async Task<string> TryAsync(string path, string[]? command = null, string verb = "try")
    {
        using var child = new ChildProcess(Executables.Of([.. command ?? Command, verb, path]));
        return await child.HearAsync(Answer);
    }

    /// <summary>The command that runs a shell script in new namespaces, and then the process. Skips the test where
    /// the machine does not allow that.</summary>
    public static async Task<string[]> UnsharedAsync(string script, params string[] flags)
    {
        string[] unshare = ["unshare", "--map-root-user", .. flags, "sh", "-c", $"{script} && exec \"$@\"", "sh"];
        Skip.If(Executables.Find("unshare") is null, "unshare is not installed.");
        var (code, output) = await RunAsync([.. unshare, "true"]);
        Skip.If(code != 0, $"This machine does not allow the namespaces or mounts of this test: {output}");
        return [.. unshare, .. Command];
    }

    public static async Task<(int Code, string Output)> RunAsync(params string[] words)
    {
        using var child = new ChildProcess(Executables.Of(words));
        await Poll.UntilAsync(() => child.HasEnded, $"the end of {words[0]}", ChildProcess.Patience);
        await child.Process.WaitForExitAsync();
        return (child.Process.ExitCode, string.Join('\n', child.Lines));
    }

    private static async Task Main(string[] args)
    {
        try
        {
            var file = new FileLeaseOptions { Path = args[1], AllowNetworkFileSystem = args[0] == "try-anywhere" };
            Console.WriteLine(Answer + (args[0] == "begin" ? Begin(file.Path) : await TryLockAsync(file)));
        }
        catch (IOException error)
        {
            Console.WriteLine(Answer + error.Message);
        }
    }

    private static string Begin(string path)
    {
        using var file = new LeaseFile(path, TimeProvider.System);
        Console.WriteLine("opened");
        Console.ReadLine();
        return file.TryBegin(flushes: false) ? "began" : "busy";
    }

    private static async Task<string> TryLockAsync(FileLeaseOptions file)
    {
        var warnings = new LogLines(LogLevel.Warning);
        await using var provider = new ServiceCollection().AddSingleton<ILoggerFactory>(warnings)
            .AddLockClient().UseFile(file).Services.BuildServiceProvider();
        await using var handle = await provider.GetRequiredService<ILockClient>().TryAcquireAsync("a");
        Console.WriteLine(string.Join('\n', warnings.All));
        return handle is null ? "busy" : "granted";
    }
}
