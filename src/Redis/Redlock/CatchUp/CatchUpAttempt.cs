using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Redlock;

/// <summary>Tries to make a restarted master of a quorum catch up, and logs why that fails.</summary>
/// <param name="masters">All masters of the quorum.</param>
internal sealed class CatchUpAttempt(
    QuorumGuard target, IReadOnlyList<QuorumGuard> masters, RedisLeaseOptions options, TimeProvider time, ILogger log)
{
    /// <summary>After a failed copy, other processes get a chance first. They may have the missing permission.
    /// </summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Identifies the claim to the copy, and shows an operator which process has it.</summary>
    private readonly string _process = $"{Environment.MachineName}:{Environment.ProcessId}:{RandomBits.Next():N}";

    private (MasterRun Run, string Cause)? _logged;
    private TimeSpan _nextAt = TimeSpan.MinValue;

    /// <param name="run">The run of the target that has no vote.</param>
    /// <returns>Whether this process has admitted the run.</returns>
    public async Task<bool> TryAsync(MasterRun run, CancellationToken cancellationToken)
    {
        // A master that may soon vote anyway gains nothing from a copy.
        var started = time.Monotonic();
        if (started < _nextAt || target.VotesIn < RedlockQuorum.LongestUncheckedRound + RetryAfter)
        {
            return false;
        }

        RedisCatchUpMaster? claimed = null;
        try
        {
            RequireCopyable(target, run);
            var master = Open(target, run);
            await master.ClaimAsync().ConfigureAwait(false);
            claimed = master;
            var sources = await FindSourcesAsync().ConfigureAwait(false);
            var (copied, blocked) = await new MasterCopier(master, sources, time, cancellationToken)
                .RunAsync(run.FirstSeen).ConfigureAwait(false);
            log.MasterCaughtUp(target.Master.Name, InSeconds(time.Monotonic() - started), copied, blocked);
            return true;
        }
        catch (CatchUpException error) when (error.IsSuperseded)
        {
            return false;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // Any other exception, as from a reply that cannot be read, must not end the watch of this master.
            cancellationToken.ThrowIfCancellationRequested();
            await (claimed?.ResignAsync() ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _nextAt = time.Monotonic() + RetryAfter;
            if (_logged != (run, error.Message) && target.RunIf(VoterStatus.Young) == run)
            {
                _logged = (run, error.Message);
                log.MasterCannotCatchUp(target.Master.Name, InSeconds(target.VotesIn), error.Message);
            }

            return false;
        }
    }

    private static TimeSpan InSeconds(TimeSpan span) => TimeSpan.FromSeconds(Math.Ceiling(span.TotalSeconds));

    private static void RequireCopyable(QuorumGuard guard, MasterRun run)
    {
        if (WhyNotCopyable(guard, run) is { } cause)
        {
            throw new CatchUpException(cause);
        }
    }

    /// <summary>The copy needs scripts that name many keys, and a scan of the server that runs them.</summary>
    private static string? WhyNotCopyable(QuorumGuard guard, MasterRun run) =>
        run.IsCluster ? $"{guard.Master.Name} is a Redis Cluster"
        : !run.IsVerifiable ? $"{guard.Master.Name} does not report its run id"
        : guard.Master.Link.Connection is { } connection && MasterConnection.NeedsKey(connection)
            ? $"{guard.Master.Name} is behind a proxy"
            : null;

    private async Task<CatchUpSources> FindSourcesAsync()
    {
        var others = masters.Where(guard => guard != target).ToList();
        await Task.WhenAll(others.Select(static guard => guard.GetStatusAsync(ProbeTimeout).AsTask()))
            .ConfigureAwait(false);
        List<ICatchUpMaster> voters = [];
        List<string> causes = [];
        foreach (var guard in others)
        {
            if (guard.RunIf(VoterStatus.Voter) is not { } run)
            {
                var isYoung = guard.Status == VoterStatus.Young;
                causes.Add(isYoung ? $"{guard.Master.Name} has also started recently" : $"{guard.WhyNoVote()}");
            }
            else if (WhyNotCopyable(guard, run) is { } cause)
            {
                causes.Add(cause);
            }
            else
            {
                voters.Add(Open(guard, run));
            }
        }

        var majority = RedlockQuorum.MajorityOf(masters.Count);
        var advice = QuorumOperations.AdviceFor(masters);
        return voters.Count >= majority
            ? new(voters, majority)
            : throw new CatchUpException(
                $"it must read {majority} other masters that may vote, but {string.Join(", and ", causes)}{advice}");
    }

    private RedisCatchUpMaster Open(QuorumGuard guard, MasterRun run) =>
        new(guard.Master, run, _process, options, time);
}
