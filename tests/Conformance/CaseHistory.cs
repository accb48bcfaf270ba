using System.Text.RegularExpressions;
using LockActors.TestKit;
using LockActors.TestKit.Histories;
using Microsoft.Extensions.Logging;

namespace LockActors.Conformance;

/// <summary>The calls of one test case, which are checked when it ends. No fault excuses a refusal here.</summary>
internal sealed class CaseHistory(ServiceUnderTest subject)
{
    /// <summary>How long a client goes on undoing a cancelled acquire in the background.</summary>
    public static readonly TimeSpan LongestUndo = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly List<Call> _calls = [];
    private readonly Dictionary<Call, TimeSpan> _expiries = new(ReferenceEqualityComparer.Instance);
    private readonly Stamps _stamps = new(subject.Time.Monotonic);

    /// <summary>The log of the case's clients.</summary>
    public LogLines ClientLog { get; } = new(LogLevel.Warning);

    public QueueOrder Order { get; } = new();

    /// <summary>Changes the history under its lock, at the current time.</summary>
    public void Note(Action<TimeSpan> note)
    {
        lock (_gate)
        {
            note(_stamps.Next());
        }
    }

    public Call Add(Func<TimeSpan, Call> create)
    {
        lock (_gate)
        {
            _calls.Add(create(_stamps.Next()));
            return _calls[^1];
        }
    }

    /// <summary>Notes when a lease expires unless it is released or renewed. Call within <see cref="Note"/>.</summary>
    public void NoteExpiry(Call call, TimeSpan earliest, TimeSpan latest)
    {
        _expiries[call] = earliest;

        // A service adds 1% and 2 ms for clock drift, and Redlock deducts as much from what it reports.
        call.Freed = latest + ((latest - earliest + call.Ttl!.Value) * 0.02) + TimeSpan.FromMilliseconds(4);
    }

    /// <summary>Notes that a release has completed. Call within <see cref="Note"/>.</summary>
    public void NoteReleased(Call call, TimeSpan now)
    {
        call.Freed = call.Freed < now ? call.Freed : now;
        if (_expiries.GetValueOrDefault(call) > now)
        {
            _expiries.Remove(call);
        }
    }

    /// <summary>A case is healthy unless it revokes a lease or lets one expire, as a stall of the machine
    /// may.</summary>
    public void Check() => Note(now =>
    {
        var healthyUntil = _calls.Where(static call => call.Verb == Verb.Revoke).Select(static call => call.Asked)
            .Concat(_expiries.Values).Append(TimeSpan.MaxValue).Min();
        var warnings = subject.Warnings.Where(NamesOwnKey).Concat(ClientLog.All)
            .Select(text => new LoggedWarning(now, text));
        HistoryChecker.Require(_calls, new() { Refusals = new(), Health = new([.. warnings], healthyUntil) });
        Order.Check();
    });

    /// <summary>Cases share servers, where the leases of earlier cases expire.</summary>
    private bool NamesOwnKey(string warning) => _calls.Select(static call => call.Key).Distinct()
        .Any(key => key.Length > 0 && Regex.IsMatch(warning, $@"{Regex.Escape(key)}(?!\d)"));
}
