using System.Text.Json;
using LockActors.Bench.Processes;

// The entry point of the build against an earlier release, which is only a client process.
await ClientRole.RunAsync(JsonSerializer.Deserialize<Opening>(args[^1])!);
