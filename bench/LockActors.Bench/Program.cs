using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using LockActors.Bench;
using LockActors.Bench.Overload;
using LockActors.Bench.Processes;

if (args is [ClientRole.Command, var opening])
{
    await ClientRole.RunAsync(JsonSerializer.Deserialize<Opening>(opening)!);
    return 0;
}

if (args is [TrialRole.Command, var trial])
{
    await TrialRole.RunAsync(JsonSerializer.Deserialize<Trial>(trial)!);
    return 0;
}

// The tables read the same on every machine.
CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;

RunOptions options;
try
{
    options = RunOptions.Parse(args, Commands.Names);
}
catch (FormatException problem)
{
    Console.Error.WriteLine($"bench: {problem.Message}");
    return 64;
}

if (options.IsHelp)
{
    Console.WriteLine(RunOptions.Help);
    return 0;
}

// After a signal, a measurement has a few seconds to stop its processes and delete their folders.
var cleanupTime = TimeSpan.FromSeconds(10);
using var stopping = new CancellationTokenSource();
using var abandoning = new CancellationTokenSource();
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnSignal);
try
{
    await Commands.RunAsync(options, stopping.Token).WaitAsync(abandoning.Token);
    return 0;
}
catch (Exception) when (stopping.IsCancellationRequested)
{
    return 130;
}
catch (Exception problem)
{
    // Every exception is caught, because an unhandled one would end the process without its finally blocks.
    var isExpected = problem is ChildEndedException or InvalidOperationException;
    Console.Error.WriteLine($"bench: {(isExpected ? problem.Message : problem)}");
    return 1;
}
finally
{
    Descendants.Kill();
}

void OnSignal(PosixSignalContext signal)
{
    signal.Cancel = true;
    abandoning.CancelAfter(cleanupTime);
    stopping.Cancel();
}
