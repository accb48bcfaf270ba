using LockActors.Client;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Simulation.Shell;

/// <summary>Writes down what the handles of the holders say, in true time.</summary>
internal sealed class Holders(ShellRun run)
{
    private readonly Stamps _stamps = new(() => run.Simulator.Now);
    private readonly Dictionary<ILockHandle, (Call Call, Node Process)> _open = [];

    public List<Call> History { get; } = [];

    public int Grants { get; private set; }

    /// <summary>A holder is given its handle.</summary>
    public void Begin(ILockHandle handle, Node process)
    {
        Grants++;
        run.Trail?.Add($"{process} holds {handle.Token} ({handle.Mode}) for {handle.ValidFor}");
        Read();
        Open(handle, process);
    }

    /// <summary>A client outside the service holds the lock until a moment.</summary>
    public void BeginOutside(TimeSpan until)
    {
        Read();
        Add("a foreign client", Verb.Exclusive).Until = until;
    }

    /// <summary>A holder is about to release.</summary>
    public void End(ILockHandle handle)
    {
        Read();
        if (_open.Remove(handle, out var open))
        {
            run.Trail?.Add($"{open.Process} releases {handle.Token}, held {handle.IsHeld}");
            open.Call.End(_stamps.Next());
        }
    }

    /// <summary>The holders' process is gone.</summary>
    public void End(Node process) =>
        _open.Keys.Where(handle => _open[handle].Process == process).ToList().ForEach(End);

    /// <summary>Reads all handles anew: renewals have prolonged their validity, or ended it.</summary>
    public void Read()
    {
        var now = _stamps.Next();
        foreach (var (handle, (call, process)) in _open.ToArray())
        {
            if (!handle.IsHeld)
            {
                call.End(now);
            }
            else if (VerbOf(handle) != call.Verb || handle.Token.Value != call.Token)
            {
                call.Until = now;
                Open(handle, process);
            }
            else
            {
                Prolong(call, handle, process);
            }
        }

        // A trail keeps only the last events, so its run ends at the first finding.
        if (run.Trail is not null)
        {
            HistoryChecker.Require(History);
        }
    }

    private static Verb VerbOf(ILockHandle handle) => Enum.Parse<Verb>($"{handle.Mode}");

    private static void Prolong(Call call, ILockHandle handle, Node process)
    {
        call.Until = process.EndOf(handle.ValidFor);
        call.ValidFor = handle.ValidFor > call.ValidFor ? handle.ValidFor : call.ValidFor;
    }

    private void Open(ILockHandle handle, Node process)
    {
        var call = Add($"{process}", VerbOf(handle));
        call.Token = handle.Token.Value;
        Prolong(call, handle, process);
        _open[handle] = (call, process);
    }

    private Call Add(string client, Verb verb)
    {
        var now = _stamps.Next();

        // A silo that goes on with a lease gives it more time than was asked for.
        var ttl = run.Limits.MaxTtl;
        History.Add(
            new(client, Some.Key.Value, verb, now) { Answered = now, Answer = Answer.Yes, Limit = 1, Ttl = ttl });
        return History[^1];
    }
}
