using System.Text.RegularExpressions;

namespace LockActors.Architecture.Tests;

/// <summary>Compares the public surface of an earlier release with today's: it may have grown, and nothing may be
/// gone.</summary>
internal sealed partial class ReleasedApi
{
    private const string Forward = "forwards ";

    private readonly Dictionary<string, ApiType> _types = [];
    private readonly HashSet<(string Assembly, string Type)> _forwards = [];

    /// <summary>Reads texts of <see cref="PublicApi"/>.</summary>
    public ReleasedApi(IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            Read(text);
        }
    }

    /// <summary>Each member, as <c>TYPE: MEMBER</c>.</summary>
    public IEnumerable<string> AllMembers =>
        _types.Values.SelectMany(static type => type.Members.Select(member => $"{type.Name}: {member}"));

    /// <summary>What an application of this release would miss in another one, but for what was withdrawn.</summary>
    /// <param name="later">The later release.</param>
    /// <param name="withdrawn">What <c>TYPE</c> or <c>TYPE: MEMBER</c> begins with, where it may be gone.</param>
    public IEnumerable<string> MissingIn(ReleasedApi later, IReadOnlyCollection<string> withdrawn) =>
        _types.Values.SelectMany(type => MissingIn(later, type))
            .Where(missing => !withdrawn.Any(start => missing.StartsWith(start, StringComparison.Ordinal)));

    /// <summary>The members that types of this release have in another one only.</summary>
    public IEnumerable<string> AddedIn(ReleasedApi later) =>
        from type in _types.Values
        where later._types.ContainsKey(type.Name)
        from member in later._types[type.Name].Members.Except(type.Members)
        select $"{type.Name}: {member}";

    private static IEnumerable<string> MissingIn(ReleasedApi later, ApiType type)
    {
        if (!later._types.TryGetValue(type.Name, out var now) || now.Kind != type.Kind)
        {
            return [$"{type.Name} is gone, or no {type.Kind} any more"];
        }

        var isFound = now.Assembly == type.Assembly || later._forwards.Contains((type.Assembly, type.Name));
        var readable = now.Members.Select(static member => member.Replace(" set;", "", StringComparison.Ordinal));
        return type.Members.Except(now.Members.Concat(readable)).Select(member => $"{type.Name}: {member}").Concat(
            isFound ? [] : [$"{type.Name} moved from {type.Assembly} to {now.Assembly} without a forward"]);
    }

    private void Read(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var assembly = lines[0].TrimStart('\uFEFF', '#', ' ');
        HashSet<string> members = [];
        foreach (var line in lines.Skip(1))
        {
            if (line.StartsWith(Forward, StringComparison.Ordinal))
            {
                _forwards.Add((assembly, line[Forward.Length..]));
            }
            else if (line.StartsWith(' '))
            {
                members.Add(Plain(line));
            }
            else
            {
                var head = Head().Match(line);
                members = [];
                _types[head.Groups[2].Value] = new(assembly, head.Groups[1].Value, head.Groups[2].Value, members);
            }
        }
    }

    /// <summary>A member as its callers depend on it: neither names nor defaults of parameters, and no difference
    /// between what may be set once and what may be set always.</summary>
    private static string Plain(string member) => Parameter().Replace(
        Default().Replace(member.Trim(), "").Replace("required ", "", StringComparison.Ordinal)
            .Replace("init;", "set;", StringComparison.Ordinal),
        "$1");

    [GeneratedRegex(@"^(?:sealed |static |abstract |readonly )*((?:record )?\w+) ([^ :]+)")]
    private static partial Regex Head();

    [GeneratedRegex(@" = (?:default\([^)]*\)|""[^""]*""|[^,)]+)(?=[,)])")]
    private static partial Regex Default();

    [GeneratedRegex(@" \w+(?=[,)])()")]
    private static partial Regex Parameter();

    private sealed record ApiType(string Assembly, string Kind, string Name, HashSet<string> Members);
}
