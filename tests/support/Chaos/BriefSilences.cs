using System.Globalization;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>Recognizes the warnings of a router that are true in a healthy run. A router avoids a silo after 0.6 s of
/// silence, which no setting lengthens, and a busy machine can pause a silo for that long.</summary>
/// <param name="calls">The history.</param>
/// <param name="report">When the contention report was read, whose calls also pass a router.</param>
internal sealed class BriefSilences(IEnumerable<Call> calls, (TimeSpan From, TimeSpan Until) report)
{
    private const string WarningText = "There is no answer ";

    /// <summary>The longest time from the end of an overdue call to the verdict of the survey that it began.</summary>
    private static readonly TimeSpan Survey = TimeSpan.FromSeconds(3);

    private readonly List<(TimeSpan From, TimeSpan Until)> _overdue =
    [
        .. calls.SelectMany(SpansOf).Append(report)
            .Where(static span => span.Until - span.From > LockRequest.OverdueAfter),
    ];

    /// <summary>Whether a warning reports a silence just after a call was overdue.</summary>
    public bool Explain(string warning) => warning.Contains(WarningText, StringComparison.Ordinal)
        && TimeOf(warning) is var at
        && _overdue.Exists(span => span.From <= at && at <= span.Until + Survey);

    /// <summary>The call itself, and the release of its grant.</summary>
    private static (TimeSpan From, TimeSpan Until)[] SpansOf(Call call) =>
        [(call.Asked, call.Answered ?? call.Asked), (call.Until, call.Freed ?? call.Until)];

    /// <summary>Converts the time in a log line to the clock of the history.</summary>
    private static TimeSpan TimeOf(string warning)
    {
        var logged = warning.Split(' ').First(static word => word.EndsWith('Z'));
        var age = TimeProvider.System.GetUtcNow() - DateTimeOffset.Parse(logged, CultureInfo.InvariantCulture);
        return RealTime.Now - age;
    }
}
