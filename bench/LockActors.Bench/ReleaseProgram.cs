using System.Text.Json;
using LockActors.Bench.Overload;
using LockActors.Bench.Processes;

// The entry point of the build against an earlier release, which is only a child process.
if (args is [TrialRole.Command, var trial])
{
    await TrialRole.RunAsync(JsonSerializer.Deserialize<Trial>(trial)!);
    return;
}

await ClientRole.RunAsync(JsonSerializer.Deserialize<Opening>(args[^1])!);
