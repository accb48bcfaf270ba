using System.Text.RegularExpressions;

namespace LockActors.TestKit;

public sealed partial class RedisServer
{
    /// <summary>Notes that the server has served locks since 1970. Otherwise each test would wait for the grace period
    /// of a server that has just started. Without a password that is not possible.</summary>
    /// <param name="tag">The hash tag of the marker. Default: that of a single Redis with the usual prefix.</param>
    public async Task ServeAtOnceAsync(string tag = "lock:")
    {
        try
        {
            var run = RunId().Match(await AskAsync("INFO server").WaitAsync(_options.StartTimeout));
            await AskAsync($"SET {{{tag}}}:server \"{run.Groups[1].Value} 0\"").WaitAsync(_options.StartTimeout);
        }
        catch (InvalidOperationException)
        {
            // It takes a password.
        }
    }

    [GeneratedRegex("run_id:([0-9a-f]+)\r\n")]
    private static partial Regex RunId();
}
