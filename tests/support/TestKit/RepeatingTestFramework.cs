using System.Globalization;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace LockActors.TestKit;

/// <summary>Runs the selected tests as many times as <c>LOCKACTORS_ROUNDS</c> says, for <c>eng/repeat.sh</c>. Without
/// that variable, it is the standard xunit framework.</summary>
/// <remarks>Further rounds in one process save the test discovery and most of the JIT compilation. Each round has new
/// fixtures, and reports all of its results.</remarks>
public sealed class RepeatingTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        int.TryParse(Environment.GetEnvironmentVariable("LOCKACTORS_ROUNDS"), CultureInfo.InvariantCulture, out var n)
            ? new Executor(n, assemblyName, SourceInformationProvider, DiagnosticMessageSink)
            : base.CreateExecutor(assemblyName);

    private sealed class Executor(
        int rounds, AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink results, ITestFrameworkExecutionOptions options) =>
            _ = RunAsync(testCases, results, options);

        private async Task RunAsync(
            IEnumerable<IXunitTestCase> testCases, IMessageSink results, ITestFrameworkExecutionOptions options)
        {
            try
            {
                using var runner = new Runner(rounds, TestAssembly, testCases, DiagnosticMessageSink, results, options);
                await runner.RunAsync();
            }
            catch (Exception error)
            {
                // The test host would otherwise wait for ever for the runner's last message.
                Environment.FailFast("The test runner failed.", error);
            }
        }
    }

    private sealed class Runner(
        int rounds,
        ITestAssembly assembly,
        IEnumerable<IXunitTestCase> testCases,
        IMessageSink diagnostics,
        IMessageSink results,
        ITestFrameworkExecutionOptions options)
        : XunitTestAssemblyRunner(assembly, testCases, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionsAsync(
            IMessageBus messageBus, CancellationTokenSource cancellation)
        {
            var total = new RunSummary();
            for (var round = 0; round < rounds && !cancellation.IsCancellationRequested; round++)
            {
                total.Aggregate(await base.RunTestCollectionsAsync(messageBus, cancellation));
            }

            return total;
        }
    }
}
