using LockActors.Analyzers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace LockActors.Grains.Tests;

/// <summary>Compiles the body of an application's method with our analyzers.</summary>
internal static class AnalyzedCode
{
    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    /// <summary>Returns the diagnostics, and checks that <c>ConfigureAwait</c> on every await changes none.</summary>
    public static async Task<IEnumerable<Diagnostic>> CompileAsync(string statements)
    {
        var source = $$"""
            using System;
            using System.Threading.Tasks;
            using LockActors;
            using LockActors.Client;
            using LockActors.Contracts;

            public abstract class Application
            {
                public ILockHandle kept;
                public SavedLock saved;
                public abstract Task WorkAsync(object with = null);
                public abstract Task WriteStateAsync();
                public async Task RunAsync(ILockGrain grain, ILockClient locks, TimeSpan w) { {{statements}} }
            }
            """;
        var code = SyntaxFactory.ParseCompilationUnit(source);
        var configured = code.ReplaceNodes(
            code.DescendantNodes().OfType<AwaitExpressionSyntax>().Where(static each =>
                !$"{each}".Contains("ConfigureAwait", StringComparison.Ordinal)),
            static (_, each) => SyntaxFactory.ParseExpression($"await {each.Expression}.ConfigureAwait(false)"));
        var found = await AnalyzeAsync(source);
        Assert.Equal(IdsOf(found), IdsOf(await AnalyzeAsync($"{configured}")));
        return found;

        static string[] IdsOf(IEnumerable<Diagnostic> all) => [.. all.Select(static each => each.Id).Order()];
    }

    private static async Task<IEnumerable<Diagnostic>> AnalyzeAsync(string source)
    {
        var library = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary);
        var diagnostics = await CSharpCompilation
            .Create("Application", [CSharpSyntaxTree.ParseText(source)], References, library)
            .WithAnalyzers([new IgnoredAcquireAnalyzer(), new LockHandleAnalyzer()]).GetAllDiagnosticsAsync();
        return diagnostics.Where(static diagnostic => diagnostic.Severity >= DiagnosticSeverity.Info);
    }
}
