using LockActors.Contracts;
using LockActors.Engine;
using LockActors.TestKit;
using LockActors.TestKit.Histories;
using Answer = LockActors.TestKit.Histories.Answer;

namespace LockActors.Simulation;

/// <summary>Records the calls that reach the lock's grain. Two rules need them, because an application sees neither the
/// position of its request nor the renewals of its lease.</summary>
internal sealed class GrainCalls(Simulator simulator)
{
    /// <summary>How much longer than its TTL a lease may last after its holder's last call. A waiter is granted the
    /// lock for up to 4 s after its last poll, and a silo that claims a lease adds up to 0.8 s.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(5);

    /// <summary>A claim adds 2% of a long TTL, and a lease may be claimed three times between two renewals.</summary>
    private const int LongTtlSlackPart = 15;

    private readonly Stamps _stamps = new(() => simulator.Now);
    private readonly Dictionary<RequestId, Call> _acquires = [];
    private readonly List<(TimeSpan From, TimeSpan Until)> _pauses = [];
    private readonly List<string> _overextended = [];

    /// <summary>By request id or lease id: when a client last called about it, and the longest TTL that it asked for.
    /// </summary>
    private readonly Dictionary<Guid, (TimeSpan At, TimeSpan Ttl)> _lastCalls = [];

    /// <summary>A silo is paused from now on.</summary>
    public void NotePause(TimeSpan duration) => _pauses.Add((simulator.Now, simulator.Now + duration));

    /// <summary>A call arrives at a silo.</summary>
    public void NoteCall(Node from, Reference.Call call)
    {
        if (call.Arguments is [AcquireCall acquire])
        {
            var request = new RequestId(acquire.RequestId);
            var asked = _stamps.Next() - acquire.WaitedFor;
            NoteCallAbout(acquire.RequestId, acquire.Ttl);
            _acquires.TryAdd(request, new($"{from}", Some.Key.Value, Holders.VerbOf(acquire.Mode), asked)
            {
                MayPass = acquire.Raises != Guid.Empty,
            });

            // A new activation moves a waiter forward if a later call shows that it has waited longer.
            if (_acquires[request] is { Answered: null } waiting && asked < waiting.Asked)
            {
                _acquires[request] = waiting with { Asked = asked };
            }
        }
        else if (call.Method.Name is nameof(ILockGrain.RenewAsync) or nameof(ILockGrain.ConfirmAsync))
        {
            NoteCallAbout((Guid)call.Arguments[0]!, call.Arguments is [_, TimeSpan ttl] ? ttl : TimeSpan.Zero);
        }
    }

    /// <summary>A silo answers a call.</summary>
    public void NoteAnswer(Reference.Call call, object? answer)
    {
        if (answer is AcquireResult { Grant: { } grant })
        {
            NoteGrant(grant);
        }
        else if (answer is AcquireResult { Outcome: LockOutcome.Queued } && call.Arguments is [AcquireCall acquire])
        {
            _acquires[new(acquire.RequestId)].Queued ??= _stamps.Next();
        }
    }

    /// <summary>A silo sends a grant, as an answer or to an observer.</summary>
    public void NoteGrant(GrantNotice grant)
    {
        var call = _acquires[new(grant.RequestId)];
        call.Answered ??= _stamps.Next();
        call.Answer = Answer.Yes;
        call.Token ??= grant.Token;
    }

    /// <summary>A silo sends a change to the store. Only its holder may keep an exclusive lease alive, so that a dead
    /// holder blocks the lock for one more TTL at most. A shared lease is also extended for waiters.</summary>
    public void NoteChange(in StoreEffect change)
    {
        if (change is not { Verb: StoreVerb.Extend, Ttl.Ticks: > 0, Lease.IsOfGroup: false })
        {
            return;
        }

        var acquire = _lastCalls.GetValueOrDefault(change.Request.Value);
        var renewal = _lastCalls.GetValueOrDefault(change.Lease.ToBits());

        // A silo that is paused while a waiter's next poll is due gives that waiter a new window when it resumes.
        var resumed = _pauses.FindLast(pause => pause.From <= acquire.At + Slack && acquire.At < pause.Until).Until;
        var last = Max(acquire.At, renewal == default ? resumed : renewal.At);
        var paused = _pauses.Where(pause => pause.Until > last).Sum(static pause => (pause.Until - pause.From).Ticks);
        var until = simulator.Now + change.Ttl;
        var ttl = Max(acquire.Ttl, renewal.Ttl);
        if (until > last + ttl + Max(Slack, ttl / LongTtlSlackPart) + TimeSpan.FromTicks(paused))
        {
            _overextended.Add($"token {change.Token} was extended until {until}; its holder last called at {last}");
        }
    }

    /// <summary>Fails the run if a lease was extended without its holder, or a waiter was passed over.</summary>
    /// <param name="log">Order is not promised around a fault: a silent waiter may lose its position.</param>
    public void Check(RunLog log)
    {
        Assert.True(_overextended.Count == 0, string.Join('\n', _overextended.Take(5)));
        var undisturbed = _acquires.Values
            .Where(call => call.IsGrant && !log.MayReorder(call.Asked, call.Answered!.Value));
        var passed = HistoryChecker.Check(undisturbed).Where(static finding => finding.Rule == Rule.Order);
        log.FailOn(passed);
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;

    private void NoteCallAbout(Guid id, TimeSpan ttl) =>
        _lastCalls[id] = (simulator.Now, Max(ttl, _lastCalls.GetValueOrDefault(id).Ttl));
}
