using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace LockActors.Monitoring;

/// <summary>A cursor in the stream of lock events: for each process of the service, the sequence number of the last
/// event read.</summary>
/// <remarks>Its string form is <c>process=number</c> pairs joined by semicolons, which is the <c>id</c> of server-sent
/// events.</remarks>
public sealed record LockEventPosition
{
    /// <summary>The maximum length of the string form: 8,192 characters.</summary>
    public const int MaxLength = 8192;

    private LockEventPosition(ImmutableSortedDictionary<string, long> sources) => Sources = sources;

    /// <summary>The position before the oldest buffered event.</summary>
    public static LockEventPosition Start { get; } =
        new(ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal));

    /// <summary>The sequence number of the last event read, by process.</summary>
    public ImmutableSortedDictionary<string, long> Sources { get; }

    /// <summary>Returns the sequence number for a process, or 0 if the process is unknown.</summary>
    /// <param name="source">The process.</param>
    public long Of(string source) => Sources.GetValueOrDefault(source);

    /// <summary>Returns a copy of this position with a new sequence number for one process.</summary>
    /// <param name="source">The process; without semicolons, equals signs and control characters.</param>
    /// <param name="sequence">The sequence number.</param>
    public LockEventPosition With(string source, long sequence) => new(Sources.SetItem(source, sequence));

    /// <summary>Returns a copy of this position that contains only the given processes.</summary>
    /// <param name="sources">The processes to retain.</param>
    public LockEventPosition Only(IReadOnlySet<string> sources) =>
        new(Sources.RemoveRange(Sources.Keys.Where(source => !sources.Contains(source))));

    /// <summary>Tries to parse a position from its string form.</summary>
    /// <param name="text">The text.</param>
    /// <param name="position">The position, if the method returns true.</param>
    public static bool TryParse(string? text, [NotNullWhen(true)] out LockEventPosition? position)
    {
        position = null;
        if (text is null || text.Length > MaxLength)
        {
            return false;
        }

        var sources = Start.Sources.ToBuilder();
        foreach (var part in text.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            var at = part.LastIndexOf('=');
            if (at <= 0 || !long.TryParse(
                part.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var sequence))
            {
                return false;
            }

            sources[part[..at]] = sequence;
        }

        position = new LockEventPosition(sources.ToImmutable());
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => string.Join(
        ';', Sources.Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.Key}={entry.Value}")));
}
