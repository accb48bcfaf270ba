using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Server.Api;

/// <summary>Finds the service's current problems: failing checks, dead or unresponsive silos, masters without a vote,
/// and the store check's warnings and errors. Checking attempts a write in the lease store, so the result is cached
/// briefly for all readers.</summary>
internal sealed class ServiceProblemFinder(
    Readiness readiness, ILockService service, IServiceProvider services, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);

    private readonly ILockMonitor? _monitor = MonitorApi.Find(service, services);
    private readonly Lock _gate = new();
    private Task<IReadOnlyList<ServiceProblem>>? _last;
    private TimeSpan _checkedAt;

    public Task<IReadOnlyList<ServiceProblem>> FindAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            if (_last is null || (_last.IsCompleted && (now - _checkedAt >= Fresh || _last.IsFaulted)))
            {
                _checkedAt = now;
                _last = BackgroundWork.Detach(() => Task.Run(CheckAsync, CancellationToken.None)).Observed();
            }

            return _last.WaitAsync(cancellationToken);
        }
    }

    private async Task<IReadOnlyList<ServiceProblem>> CheckAsync()
    {
        var failing = readiness.FailingAsync(CancellationToken.None);
        var cluster = await ClusterAsync().ConfigureAwait(false);
        var found = await failing.ConfigureAwait(false);

        // A failing store check already names its masters.
        var masters = found.Any(static problem => problem.Check == LockServerHealthChecks.Store)
            ? [] : cluster?.Masters ?? [];
        Func<StoreMaster, string> why = cluster?.Store is "redis" or "file" ? WhyNoGrants : WhyNoVote;
        return
        [
            .. found,
            .. Silos(cluster?.Members ?? []).Select(static reason => Problem("silo", reason)),
            .. masters.Where(static master => !master.Votes).Select(master => Problem("master", why(master))),
            .. (cluster?.Findings ?? []).Where(static finding => finding.IsProblem())
                .Select(static finding => Problem(finding.Subject, finding.Message) with { EventId = finding.EventId }),
        ];
    }

    private async Task<LockCluster?> ClusterAsync()
    {
        try
        {
            return _monitor is null ? null : await _monitor.ClusterAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (LockUnavailableException)
        {
            // The locks check fails too, and reports this.
            return null;
        }
    }

    /// <summary>Describes dead and unresponsive silos. A dead silo that has been replaced, or has restarted under
    /// the same name, is omitted.</summary>
    private static IEnumerable<string> Silos(IReadOnlyList<LockMember> members)
    {
        var active = members.Where(static member => member.Status == "Active").ToList();
        var back = active.Select(static member => member.Name).ToHashSet(StringComparer.Ordinal);
        return members
            .Where(member => member is { Status: "Dead", IsReplaced: not true } && !back.Contains(member.Name))
            .Select(static member => Describe(member, "is dead"))
            .Concat(active.Where(static member => !member.Answered)
                .Select(static member => Describe(member, "does not answer")));

        static string Describe(LockMember member, string state) =>
            $"{member.Name} ({member.Address}) {state}. {MemberAdvice.For(member)}";
    }

    /// <summary>Describes the only server of a store, which has no quorum to vote in.</summary>
    private static string WhyNoGrants(StoreMaster server) => server switch
    {
        { Up: false } => $"{server.EndPoint} does not answer",
        { ReadOnly: true } => $"{server.EndPoint} refuses writes, because it is a replica",
        { VotesIn: { } left } => StoreMaster.DescribeGracePeriod(server.EndPoint, left),
        _ => $"{server.EndPoint} grants no lock",
    };

    private static string WhyNoVote(StoreMaster master) => master switch
    {
        { Up: false } => $"{master.EndPoint} does not answer, so it has no vote",
        { ReadOnly: true } => $"{master.EndPoint} refuses writes, because it is a replica, so it has no vote",
        { CatchingUp: true } =>
            $"{master.EndPoint} is catching up, and votes as soon as it has the leases of the other masters",
        { VotesIn: { } left } => StoreMaster.DescribeYoung(master.EndPoint, left),
        _ => $"{master.EndPoint} has no vote",
    };

    private static ServiceProblem Problem(string check, string reason) => new() { Check = check, Reason = reason };
}
