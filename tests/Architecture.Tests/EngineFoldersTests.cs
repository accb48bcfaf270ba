using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace LockActors.Architecture.Tests;

/// <summary>The engine's folders share one namespace, so usings do not show their dependencies. These tests let the
/// compiler resolve each name. A type beside the folders counts as a folder of its own.</summary>
public sealed class EngineFoldersTests
{
    private const string Compatibility = "Compatibility";

    private const string GlobalUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.Linq;
        global using static LockActors.Engine.TimeMath;
        """;

    [Fact]
    public void Folders_OfTheEngine_UseEachOtherOneWay() => Report.None(
        Check([
            .. Repository.SourceFiles.Where(static file => file.IsUnder("src/Engine")),
            new("src/Engine/GlobalUsings.cs", GlobalUsings),
        ]),
        "Move the type or the member to the folder that it belongs to.");

    [Theory]
    [InlineData("B/Y.cs", "class X { Y? y; }", "class Y { X? x; }", 2)]
    [InlineData("Compatibility/Y.cs", "class X { Y? y; }", "class Y { X? x; }", 2)]
    [InlineData("Compatibility/X.cs", "partial class X { int N => M; }", "partial class X { int M => N; }", 0)]
    [InlineData("Y.cs", "class X { Y? y; }", "class Y { X? x; }", 2)]
    [InlineData("B/Y.cs", "class X { int N => this.M(); }",
        "static class Y { public static int M(this X x) => 1; }", 2)]
    [InlineData("B/Y.cs", "class X { int Y => 1; int N => Y; }", "class Y { X? x; }", 0)]
    public void Check_InOneNamespace_NamesEachFileOfACycle(string path, string first, string second, int files) =>
        Assert.Equal(files, Check([new("src/P/A/X.cs", first), new($"src/P/{path}", second)]).Count());

    private static IEnumerable<string> Check(SourceFile[] files)
    {
        var abstractions = Repository.FullPath(
            $"artifacts/bin/LockActors.Abstractions/{Repository.Configuration}/LockActors.Abstractions.dll");
        var platform = Directory.GetFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "System.*.dll");
        var compilation = CSharpCompilation.Create(
            "LockActors.Engine",
            files.Select(static file => file.Syntax.SyntaxTree.WithFilePath(file.Path)),
            platform.Append(abstractions).Select(static path => MetadataReference.CreateFromFile(path)),
            new(OutputKind.DynamicallyLinkedLibrary));

        // A missing reference would hide dependencies.
        Report.None(compilation.GetDeclarationDiagnostics()
            .Where(static each => each.Severity == DiagnosticSeverity.Error).Select(static each => each.ToString()));
        return Folders.Cycles(
            [.. compilation.SyntaxTrees.SelectMany(tree => Uses(compilation.GetSemanticModel(tree)))]);
    }

    private static IEnumerable<(string File, string From, string To)> Uses(SemanticModel model)
    {
        var path = model.SyntaxTree.FilePath;
        var nodes = model.SyntaxTree.GetRoot().DescendantNodes().ToList();
        var from = FolderOf(path) == Compatibility
            ? FolderOf(model.GetDeclaredSymbol(nodes.OfType<BaseTypeDeclarationSyntax>().First())!)!
            : FolderOf(path);
        return nodes
            .Where(static node => node is SimpleNameSyntax or ImplicitObjectCreationExpressionSyntax)
            .Select(node => model.GetSymbolInfo(node).Symbol)
            .Where(static symbol => symbol is not (null or INamespaceSymbol))
            .Select(static symbol => FolderOf(symbol!)).OfType<string>()
            .Except([from])
            .Select(to => (path, from, to));
    }

    /// <summary>A partial type belongs to the folder of its main part, with the members that it has in Compatibility.
    /// Any other type there counts as a folder of its own.</summary>
    private static string? FolderOf(ISymbol symbol)
    {
        var folder = symbol.DeclaringSyntaxReferences
            .Select(static part => FolderOf(part.SyntaxTree.FilePath)).MinBy(static each => each == Compatibility);
        return folder != Compatibility ? folder : symbol.ContainingType is { } type ? FolderOf(type) : symbol.Name;
    }

    private static string FolderOf(string path) => path.Split('/')[2].Split('.')[0];
}
