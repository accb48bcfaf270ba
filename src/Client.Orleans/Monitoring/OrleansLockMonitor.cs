using System.Text.Json;
using LockActors.Contracts;
using LockActors.Monitoring;

namespace LockActors.Client.Orleans;

/// <summary>The <see cref="ILockMonitor"/> of an Orleans cluster. It queries every silo and merges the
/// results.</summary>
/// <param name="grains">The cluster client, or the grain factory of a silo.</param>
/// <param name="time">The time provider. Default: the system's.</param>
public sealed partial class OrleansLockMonitor(IGrainFactory grains, TimeProvider? time = null) : ILockMonitor
{
    /// <summary>How many silos are asked to probe the Redis masters. More than one, because a silo may not
    /// respond.</summary>
    private const int AskedForMasters = 2;

    private const int ProlongedGracePeriodEvent = 1037;

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly ClusterSilos _silos = new(grains, time ?? TimeProvider.System);

    /// <inheritdoc/>
    public async ValueTask<LockOverview> OverviewAsync(CancellationToken cancellationToken = default)
    {
        var silos = await _silos.ActiveAsync(cancellationToken).ConfigureAwait(false);
        var answers = await _silos.CallEachAsync<ILockMonitorGrain, byte[]>(
            silos, static (grain, _) => grain.OverviewAsync(), cancellationToken).ConfigureAwait(false);
        var overviews = answers.Values()
            .ConvertAll(static json => JsonSerializer.Deserialize(json, MonitorJson.Default.LockOverview)!);
        return OverviewMerger.Merge(overviews, answers.Unreachable(), _time.GetUtcNow());
    }

    /// <inheritdoc/>
    public async ValueTask<LockContention> ContentionAsync(
        ContentionQuery? query = null, CancellationToken cancellationToken = default)
    {
        var window = ContentionWindow.Of(query, _time.GetUtcNow());
        var silos = await _silos.ActiveAsync(cancellationToken).ConfigureAwait(false);
        var answers = await _silos.CallEachAsync<ILockMonitorGrain, LockContention>(
            silos, (grain, _) => ContentionEncoding.SendAsync(grain, window), cancellationToken).ConfigureAwait(false);
        if (answers.Values() is not { Count: > 0 } reports)
        {
            var isSlow = Array.Exists(answers, static answer => answer.HasFailed);
            throw new LockUnavailableException(
                default, isSlow ? "no silo has answered in time" : MixedClusterMessages.NoContentionHistory);
        }

        var families = new KeyFamilyTable();
        foreach (var family in reports.SelectMany(static report => report.Families))
        {
            families.Of(family.Name, family.IsListed == true).Add(family);
        }

        var left = await _silos.DeparturesAsync(cancellationToken).ConfigureAwait(false);
        var completeSince = reports.Select(static report => report.CompleteSince)
            .Concat(left.Select(static silo => silo.At)).Max();
        return families.Summarize(window, completeSince) with
        {
            Unreachable = answers.Unreachable() is { Count: > 0 } missing ? missing : null,
            Outdated = NamesOf(answers.Where(static each => each.Value is { HasFailures: false })
                .Select(static each => each.Silo)),
            Lost = NamesOf(left.Where(silo => silo.IsLost && silo.At >= window.From).Select(static silo => silo.Silo)),
        };

        static string[]? NamesOf(IEnumerable<SiloAddress> silos) =>
            silos.Select(static silo => silo.ToString()).ToArray() is [_, ..] names ? names : null;
    }

    /// <inheritdoc/>
    public async ValueTask<LockActivity> ActivityAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        try
        {
            var grain = grains.GetGrain<ILockGrain>(key.Value);
            var call = LockCall.Of(static (grain, _) => grain.ActivityAsync(), 0);
            var answer = LockRouter.Of(grain) is { IsActive: true } router
                ? router.CallAsync(grain, key, call).AsTask()
                : grain.ActivityAsync().AsTask();
            var bytes = await answer.Observed().WaitAsync(cancellationToken).ConfigureAwait(false);
            return JsonSerializer.Deserialize(bytes, MonitorJson.Default.LockActivity)!;
        }
        catch (Exception error) when (GrainCallErrors.IsTransient(error, cancellationToken))
        {
            throw new LockUnavailableException(key, GrainCallErrors.CauseOf(error));
        }
    }

    /// <inheritdoc/>
    public async ValueTask<LockCluster> ClusterAsync(CancellationToken cancellationToken = default)
    {
        var (hosts, history) = await _silos.AllAsync(cancellationToken).ConfigureAwait(false);
        var active = hosts.Where(host => host.Status == SiloStatus.Active).ToList();
        var answers = await Task.WhenAll(active.Select(
            (host, at) => DescribeAsync(host, withMasters: at < AskedForMasters, cancellationToken)))
            .ConfigureAwait(false);
        var first = Array.FindIndex(answers, static answer => answer.Value is not null);
        if (first >= AskedForMasters
            && await DescribeAsync(active[first], withMasters: true, cancellationToken).ConfigureAwait(false)
                is { Value: not null } withMasters)
        {
            // The silos that were asked to probe the masters did not respond; the masters may still be healthy.
            answers[first] = withMasters;
        }

        var bySilo = answers.ToDictionary(static answer => answer.Silo);
        var members = hosts
            .Where(host => !bySilo.TryGetValue(host.SiloAddress, out var answer)
                || answer is not { Value: null, IsUnreachable: false })
            .Select(host => MemberOf(host, bySilo.GetValueOrDefault(host.SiloAddress).Value, history));
        var asked = first < 0 ? null : answers[first].Value;
        return new LockCluster
        {
            Members = [.. members.OrderBy(member => member.Name, StringComparer.Ordinal)],
            Store = asked?.Store ?? "unknown",
            StoreAge = asked?.StoreAge,
            Masters = asked?.Masters ?? [],
            Findings = WithProlongedGracePeriod(asked?.Findings, answers.Select(static one => one.Value)),
        };
    }

    /// <summary>Asks one silo for the findings of the store. It is a random one, because any may be down.</summary>
    internal async ValueTask<IReadOnlyList<StoreFinding>?> ReadFindingsAsync(CancellationToken cancellationToken)
    {
        var silos = await _silos.ActiveAsync(cancellationToken).ConfigureAwait(false);
        var answer = await _silos.CallAsync<ILockMonitorGrain, byte[]>(
            silos[Random.Shared.Next(silos.Count)],
            grain => StoreCheckEncoding.SendAsync(grain, _silos.Features),
            cancellationToken).ConfigureAwait(false);
        return answer.Value is { } json
            ? JsonSerializer.Deserialize(json, MonitorJson.Default.StoreFindingsAnswer)!.Findings
            : throw new LockUnavailableException(default, $"the silo {answer.Silo} did not answer");
    }

    /// <summary>Adds the reason for a prolonged grace period, which a silo that has joined since does not know.
    /// </summary>
    private static IReadOnlyList<StoreFinding>? WithProlongedGracePeriod(
        IReadOnlyList<StoreFinding>? findings, IEnumerable<LockCluster?> answers) =>
        answers.SelectMany(static answer => answer?.Findings ?? [])
            .FirstOrDefault(static finding => finding.EventId == ProlongedGracePeriodEvent) is { } reason
            ? [reason, .. (findings ?? []).Where(static finding => finding.EventId != ProlongedGracePeriodEvent)]
            : findings;

    private LockMember MemberOf(MembershipEntry silo, LockCluster? answer, MembershipHistory history) =>
        (answer?.Members[0] ?? WithoutAnswer(silo, history)) with
        {
            Address = silo.SiloAddress.ToString(),
            Name = silo.SiloName,
            Status = silo.Status.ToString(),
        };

    private LockMember WithoutAnswer(MembershipEntry silo, MembershipHistory history)
    {
        LockMember member = new() { Address = "", Name = "", Status = "" };
        return silo.Status switch
        {
            SiloStatus.Dead =>
                member with { DeclaredDeadAt = MembershipHistory.LeftAt(silo), IsReplaced = history.IsReplaced(silo) },
            SiloStatus.Active when _silos.Survey is { } survey && survey.Silent.Contains(silo.SiloAddress) =>
                member with { IsServedByStandbys = survey.UsesStandbys, WhyUnserved = survey.WhyNoStandbys },
            _ => member,
        };
    }

    private Task<SiloAnswer<LockCluster>> DescribeAsync(
        MembershipEntry silo, bool withMasters, CancellationToken cancellationToken) =>
        _silos.CallAsync<ILockMonitorGrain, LockCluster>(
            silo.SiloAddress,
            async grain => await grain.DescribeAsync(withMasters).ConfigureAwait(false) is { } json
                ? JsonSerializer.Deserialize(json, MonitorJson.Default.LockCluster)
                : null,
            cancellationToken);
}
