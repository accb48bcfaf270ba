using System.Text.RegularExpressions;

namespace LockActors.Architecture.Tests;

/// <summary>The names by which operators, scripts and silos of other releases know the product: log events,
/// instruments, spans, settings, flags, exit codes, and what Orleans sends, as they stand in the code.</summary>
internal static partial class PublicNames
{
    public static IEnumerable<string> Current()
    {
        var code = Text("src");
        var server = Text("src/Silo");
        return
        [
            .. Event().Matches(code).Select(static found => $"event {found.Groups[1].Value} {found.Groups[2].Value}"),
            .. Instrument().Matches(code).Select(static found => $"instrument {found.Groups[1].Value}"),
            .. Span().Matches(code).Select(
                static found => $"span {found.Groups[1].Value.Replace("{name}", "*", StringComparison.Ordinal)}"),
            .. Settings(),
            .. Repository.SourceFiles.Where(static file => file.IsUnder("src")).SelectMany(Wire),
            .. Flag().Matches(server).Select(static found => $"server {found.Groups[1].Value}"),
            .. Repository.ReadText("tests/Cli.Tests/Approved/commands.txt")
                .Split('\n', StringSplitOptions.RemoveEmptyEntries),
            .. ExitCode().Matches(server).Select(
                static found => $"exit {found.Groups[2].Value} server {found.Groups[1].Value}"),
            .. Constant().Matches(Repository.ReadText("src/Cli/ExitCodes.cs")).Select(
                static found => $"exit {found.Groups[2].Value} lockctl {found.Groups[1].Value}"),
        ];
    }

    /// <summary>By their section's type in ServerSettings, and its properties.</summary>
    private static IEnumerable<string> Settings()
    {
        var types = Repository.SourceFiles.Where(static file => file.IsUnder("src"))
            .ToLookup(static file => Path.GetFileNameWithoutExtension(file.Path));
        return Below("ServerSettings", "setting ");

        IEnumerable<string> Below(string type, string path) =>
            from own in types[type]
            from file in types[Base().Match(own.Text).Groups[1].Value].Prepend(own)
            from property in Property().Matches(file.Text)
            let name = $"{path}{property.Groups[2].Value}"
            from setting in Below(property.Groups[1].Value, $"{name}:").Prepend(name)
            select setting;
    }

    private static IEnumerable<string> Wire(SourceFile file)
    {
        var type = Path.GetFileNameWithoutExtension(file.Path);
        return Member().Matches(file.Text).Concat(PositionalMember().Matches(file.Text))
            .Select(found => $"wire {type} {found.Groups[1].Value} {found.Groups[2].Value}")
            .Concat(Alias().Matches(file.Text).Select(found => $"wire {type} {found.Groups[1].Value}"));
    }

    private static string Text(string folder) =>
        string.Join('\n', Repository.SourceFiles.Where(file => file.IsUnder(folder)).Select(static file => file.Text));

    [GeneratedRegex(@"\[LoggerMessage\(\s*(\d+),[\s\S]*?partial void (\w+)\(")]
    public static partial Regex Event();

    [GeneratedRegex(@"\.Create(?:Counter|Histogram|UpDownCounter|ObservableGauge)(?:<\w+>)?\(\s*""([^""]+)""")]
    public static partial Regex Instrument();

    [GeneratedRegex(@"\.StartActivity\(\s*\$?""([^""]+)""")]
    public static partial Regex Span();

    [GeneratedRegex(@"^    public (?:required )?([\w.<>?]+) (\w+)(?: { get; init; }|$)", RegexOptions.Multiline)]
    private static partial Regex Property();

    [GeneratedRegex(@"\[Id\((\d+)\)\]\s+(?:public|internal) (?:required )?[^\s(]+ (\w+)")]
    private static partial Regex Member();

    [GeneratedRegex(@"\[property: Id\((\d+)\)\]\s+[^\s(]+ (\w+)")]
    private static partial Regex PositionalMember();

    [GeneratedRegex(@"\[Alias\(""([^""]+)""\)\]")]
    private static partial Regex Alias();

    [GeneratedRegex(@"record \w+ : (\w+)")]
    private static partial Regex Base();

    [GeneratedRegex(@"""(--[a-z][a-z-]*)""")]
    private static partial Regex Flag();

    [GeneratedRegex(@"public const int (\w+)ExitCode = (\d+);")]
    private static partial Regex ExitCode();

    [GeneratedRegex(@"^    public const int (\w+) = (\d+);", RegexOptions.Multiline)]
    private static partial Regex Constant();
}
