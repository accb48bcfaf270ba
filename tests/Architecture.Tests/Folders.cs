using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace LockActors.Architecture.Tests;

/// <summary>The folders of a project use each other one way. The build refuses a using that is not needed, so usings
/// and qualified names tell which folder uses which. Files beside the folders are for all of them, and so is a folder
/// that has no namespace of its name.</summary>
internal static class Folders
{
    public static IEnumerable<string> Check(IEnumerable<SourceFile> files) =>
        files.Where(static file => file.IsUnder("src") && file.Path.Split('/').Length > 3)
            .GroupBy(static file => file.Path.Split('/')[1])
            .SelectMany(static project => CheckProject([.. project]));

    private static IEnumerable<string> CheckProject(IReadOnlyList<SourceFile> files)
    {
        var names = files.GroupBy(FolderOf).ToDictionary(static folder => folder.Key, NamesOf);
        var uses = files.SelectMany(file => names
                .Where(other => other.Key != FolderOf(file) && other.Value.IsMatch(file.Text))
                .Select(other => (File: file.Path, From: FolderOf(file), To: other.Key)))
            .ToList();
        return Cycles(uses);
    }

    /// <summary>Describes each dependency that is part of a cycle.</summary>
    public static IEnumerable<string> Cycles(IReadOnlyList<(string File, string From, string To)> uses)
    {
        var next = uses.ToLookup(static use => use.From, static use => use.To);
        return uses.Where(use => Reached(use.To, next).Contains(use.From))
            .Select(static use => $"{use.File} uses {use.To}, which leads back to {use.From}");
    }

    private static string FolderOf(SourceFile file) => file.Path.Split('/')[2];

    /// <summary>What names a folder: its namespace, or a type behind the folder's name.</summary>
    private static Regex NamesOf(IGrouping<string, SourceFile> folder)
    {
        var nodes = folder.SelectMany(static file => file.Syntax.DescendantNodes()).ToList();
        var own = nodes.OfType<BaseNamespaceDeclarationSyntax>().Select(static space => space.Name.ToString())
            .Where(name => name.EndsWith($".{folder.Key}", StringComparison.Ordinal)).Select(static name => $"{name};");
        var types = nodes.OfType<BaseTypeDeclarationSyntax>()
            .Select(type => $@"{folder.Key}\.{type.Identifier.Text}\b");
        return new Regex($@"\b(?:{string.Join('|', own.Concat(types).Distinct())})");
    }

    private static HashSet<string> Reached(string folder, ILookup<string, string> next)
    {
        var reached = new HashSet<string>();
        var open = new Stack<string>([folder]);
        while (open.TryPop(out var from))
        {
            if (reached.Add(from))
            {
                next[from].ToList().ForEach(open.Push);
            }
        }

        return reached;
    }
}
