using LockActors.Analyzers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace LockActors.Grains.Tests;

public sealed class IgnoredAcquireAnalyzerTests
{
    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    [Theory]
    [InlineData("await grain.AcquireAsync(new() { Wait = w });")]
    [InlineData("await grain.AcquireAsync(new() { Mode = LockMode.Shared, Wait = w }).ConfigureAwait(false);")]
    [InlineData("await grain.AcquireAsync(new() { Wait = TimeSpan.FromSeconds(0.5) });")]
    [InlineData("_ = await grain.AcquireAsync(call: new() { Wait = w });")]
    [InlineData("var handle = await grain.AcquireAsync(new() { Wait = w });")]
    public async Task Acquire_ThatWouldGoOnWithoutTheLock_IsReported(string statement)
    {
        var warning = Assert.Single(await CompileAsync(statement));

        Assert.Equal(("LOCKACTORS001", DiagnosticSeverity.Warning), (warning.Id, warning.Severity));
        Assert.Contains("new AcquireOptions { ... }", $"{warning}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("await grain.AcquireAsync(new AcquireCall { Wait = w });")]
    [InlineData("await grain.AcquireAsync(new() { Holder = \"x\", Wait = TimeSpan.Zero });")]
    [InlineData("await grain.AcquireAsync(new() { Wait = default });")]
    [InlineData("await grain.AcquireAsync(new() { Wait = new TimeSpan(0, 0, 0) });")]
    [InlineData("await grain.AcquireAsync(new() { Wait = TimeSpan.FromSeconds(0) });")]
    [InlineData("await grain.AcquireAsync(new() { Ttl = w });")]
    [InlineData("await grain.AcquireAsync(new() { Wait = w, Hold = w });")]
    [InlineData("await grain.AcquireAsync(new() { Wait = w, RequestId = Guid.NewGuid() });")]
    [InlineData("var answer = await grain.AcquireAsync(new() { Wait = w }); Console.Write(answer.Outcome);")]
    [InlineData("Console.Write((await grain.AcquireAsync(new() { Wait = w })).IsGranted);")]
    [InlineData("await using var handle = await grain.AcquireAsync(new() { Wait = w }, default);")]
    [InlineData("await using var handle = await grain.AcquireAsync(new AcquireOptions { Wait = w });")]
    public async Task Acquire_ThatIsRight_CompilesWithoutAWarning(string statement) =>
        Assert.Empty(await CompileAsync(statement));

    private static async Task<IEnumerable<Diagnostic>> CompileAsync(string statement)
    {
        var source = $$"""
            using System;
            using LockActors;
            using LockActors.Client;
            using LockActors.Contracts;

            static class Application
            {
                static async System.Threading.Tasks.Task RunAsync(ILockGrain grain, TimeSpan w) { {{statement}} }
            }
            """;
        var library = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary);
        var diagnostics = await CSharpCompilation
            .Create("Application", [CSharpSyntaxTree.ParseText(source)], References, library)
            .WithAnalyzers([new IgnoredAcquireAnalyzer()]).GetAllDiagnosticsAsync();
        return diagnostics.Where(static diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning);
    }
}
