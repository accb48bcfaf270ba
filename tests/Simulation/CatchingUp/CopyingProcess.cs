using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A process that runs the product's <see cref="MasterCopier"/> for each young master that it finds.</summary>
internal sealed class CopyingProcess
{
    private readonly CatchUpSimulation _run;
    private readonly MasterLink[] _links;
    private readonly HashSet<MasterLink> _copying = [];

    public CopyingProcess(CatchUpSimulation run)
    {
        _run = run;
        Node = run.NewNode("copier");
        _links = run.Connect(Node);
        foreach (var link in _links)
        {
            link.FoundYoung += () => run.Tasks.Add(CopyAsync(link));
        }
    }

    public Node Node { get; }

    private async Task CopyAsync(MasterLink target)
    {
        var majority = RedlockQuorum.MajorityOf(_links.Length);
        var voters = Array.FindAll(_links, static link => link.Status == VoterStatus.Voter);
        if (voters.Length < majority || !_copying.Add(target))
        {
            return;
        }

        try
        {
            var sources = new CatchUpSources(voters.Select(Open), majority);
            var (copied, blocked) = await new MasterCopier(Open(target), sources, Node, CancellationToken.None)
                .RunAsync(target.FirstSeen);
            _run.Tally.Copied += copied;
            _run.Tally.Blocked += blocked;
        }
        catch (CatchUpException error)
        {
            // The next probe that finds the master young tries again.
            _run.Trail?.Add($"{Node} gives up: {error.Message}");
        }
        finally
        {
            _copying.Remove(target);
        }
    }

    private SimulatedCatchUpMaster Open(MasterLink link) => new(_run, link);
}
