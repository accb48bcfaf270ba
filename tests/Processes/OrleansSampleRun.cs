using LockActors.TestKit;

namespace LockActors.Processes;

/// <summary>One run of the Orleans sample, from its start to its end.</summary>
public sealed class OrleansSampleRun : IAsyncLifetime
{
    public string Output { get; private set; } = "";

    public int ExitCode { get; private set; }

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is not null)
        {
            return;
        }

        // On a busy machine Redis answers late, and probes cannot tell a silo from one that crashed.
        await using var redis = await RedisServer.StartAsync();
        using var sample = new ChildProcess(
            "LockActors.Samples.Orleans",
            "--redis", $"{redis.EndPoint},{PatientRedis.Words}",
            "--port", $"{FreePorts.Find(5)[0]}",
            "--Membership:NumMissedProbesLimit", "1000");
        await Poll.UntilAsync(
            () => Task.FromResult(sample.HasEnded && sample.Process.HasExited),
            () => $"the end of the sample:\n{string.Join('\n', sample.Lines)}",
            ChildProcess.Patience);
        Output = string.Join('\n', sample.Lines);
        ExitCode = sample.Process.ExitCode;
    }

    public Task DisposeAsync() => Task.CompletedTask;
}
