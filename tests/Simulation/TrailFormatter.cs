using System.Collections;
using System.Reflection;
using LockActors.Contracts;
using LockActors.Simulation.Swarm;
using Orleans.Serialization.Invocation;

namespace LockActors.Simulation;

/// <summary>Formats messages and store changes for the trail. It prints every property that is set, so that new fields
/// appear by themselves, and replaces random ids by names that are the same in every run of a seed.</summary>
internal sealed class TrailFormatter
{
    private const int MaxDepth = 3;

    private static readonly HashSet<string> Omitted =
    [
        "EqualityContract", "Key", "Ask", "ReentrantOwner", "IsGranted", "Longest", "LastToken", "BacklogId",
        "FirstAskedAt", "Latest", "Length", "Commit",
    ];

    private readonly Dictionary<Guid, string> _names = [];

    public string Format(object? value) => FormatAt(value, depth: 0);

    private static bool IsDefault(object? value) => value is null or ICollection { Count: 0 }
        || (value.GetType().IsValueType && value.Equals(Activator.CreateInstance(value.GetType())));

    private string FormatAt(object? value, int depth) => value switch
    {
        null => "null",
        Message message => $"{message.Target.Type}.{Format(message.LockCall ?? message.Request)}"
            + string.Concat(message.Context.Select(entry => $" [{entry.Key}={Format(entry.Value)}]")),
        IInvokable call => $"{call.GetMethodName()}({Format(
            Enumerable.Range(0, call.GetArgumentCount()).Select(call.GetArgument))[1..^1]})",
        Response response => response.Exception is { } error
            ? $"{error.GetType().Name}: {error.Message}"
            : Format(response.Result),
        Guid id => NameOf(id),
        LeaseId lease => NameOf(lease.ToBits()) + (lease.IsOfGroup ? "(shared)" : ""),
        RequestId request => NameOf(request.Value),
        ReentrancyScope scope => NameOf(scope.ToBits()),
        FencingToken token => $"{token.Value}",
        TimeSpan span => span == TimeSpan.MaxValue ? "max" : $"{span.TotalSeconds:0.###}s",
        ILockObserver => "yes",
        string text => string.Join(' ', text.TrimEnd().ReplaceLineEndings(" | ").Split(' ').Select(NameIfId)),
        HolderName or IFormattable or bool => $"{value}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object>().Select(item => FormatAt(item, depth)))}]",
        _ => depth < MaxDepth ? FormatProperties(value, depth + 1) : "...",
    };

    private string FormatProperties(object value, int depth)
    {
        var properties = value.GetType()
            .GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(static property => !Omitted.Contains(property.Name) && !property.IsDefined(typeof(ObsoleteAttribute))
                && !property.PropertyType.IsByRefLike && property.GetIndexParameters().Length == 0)
            .Select(property => (property.Name, Value: property.GetValue(value)))
            .Where(static property => property.Name == "Outcome" || !IsDefault(property.Value))
            .Select(property => property.Value is true
                ? property.Name
                : $"{property.Name}={FormatAt(property.Value, depth)}");
        return $"{{{string.Join(' ', properties)}}}";
    }

    private string NameIfId(string word) => Guid.TryParseExact(word, "N", out var id) ? NameOf(id) : word;

    private string NameOf(Guid id)
    {
        _names.TryAdd(id, id == Guid.Empty ? "none" : $"id{_names.Count + 1}");
        return _names[id];
    }
}
