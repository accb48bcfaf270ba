using System.Text.Json;
using LockActors.Actors.Monitoring;
using LockActors.Contracts;
using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Placement;

namespace LockActors.Grains;

/// <summary>Serves the statistics, health and events of one silo to operators.</summary>
[HostedGrainType(LockGrainTypes.Monitor)]
[Reentrant]
[Immovable]
[RandomPlacement]
internal sealed class LockMonitorGrain(IGrainContext context, ILocalSiloDetails silo, LockGrainServices services)
    : SiloBoundGrain(context, silo), ILockMonitorGrain, IGrainBase
{
    private static readonly TimeSpan ListensFor = TimeSpan.FromMinutes(1);

    private IDisposable? _listening;
    private IGrainTimer? _timer;

    public ValueTask<byte[]?> OverviewAsync()
    {
        if (!IsOnOwnSilo())
        {
            return default;
        }

        var monitor = services.Table.Monitor;
        if (HistoryHandOverEncoding.Current is { } intervals)
        {
            return new(HistoryHandOver.TryTake(services, intervals) ? HistoryHandOverEncoding.Taken : null);
        }

        var actors = services.Table.Index.All();
        var json = MonitorJson.Default;
        return new(ContentionEncoding.Current is { } window
            ? JsonSerializer.SerializeToUtf8Bytes(monitor.ReadContention(window, actors), json.LockContention)
            : JsonSerializer.SerializeToUtf8Bytes(monitor.Overview(actors), json.LockOverview));
    }

    public async ValueTask<byte[]?> DescribeAsync(bool withMasters)
    {
        if (!IsOnOwnSilo())
        {
            return null;
        }

        if (StoreCheckEncoding.IsCurrent)
        {
            var findings = await services.ReadFindingsAsync(CancellationToken.None);
            return JsonSerializer.SerializeToUtf8Bytes(
                new StoreFindingsAnswer { Findings = findings }, MonitorJson.Default.StoreFindingsAnswer);
        }

        var cluster = await services.Table.Monitor.DescribeAsync(
            Silo.SiloAddress.ToString(), Silo.Name, services.Table.Index.All(), services.Table.Store, withMasters);
        var whyNot = GrainContext.ActivationServices.GetRequiredService<StandbyAdmission>().WhyNotReady;
        cluster = cluster with
        {
            Members = [cluster.Members[0] with { IsStandbyReady = whyNot is null, WhyNoStandby = whyNot }],
            Findings = services.WithClusterFindings(cluster.Findings),
        };
        return JsonSerializer.SerializeToUtf8Bytes(cluster, MonitorJson.Default.LockCluster);
    }

    public ValueTask<SiloEvents?> EventsAsync(long? after)
    {
        if (!IsOnOwnSilo())
        {
            return new((SiloEvents?)null);
        }

        Listen();
        var (events, last, missed) = services.Table.Monitor.Read(after);
        return new(new SiloEvents
        {
            Events = events.Count == 0
                ? []
                : JsonSerializer.SerializeToUtf8Bytes([.. events], MonitorJson.Default.ListLockEvent),
            Last = last,
            Missed = missed,
            HasMore = events.Count == ProcessMonitor.MaxEventsAtOnce,
        });
    }

    /// <summary>Records events for a minute after each read, because readers do not say when they stop.</summary>
    private void Listen()
    {
        _listening ??= services.Table.Monitor.Listen();
        if (_timer is null)
        {
            _timer = this.RegisterGrainTimer(
                StopListening, new GrainTimerCreationOptions(ListensFor, Timeout.InfiniteTimeSpan));
        }
        else
        {
            _timer.Change(ListensFor, Timeout.InfiniteTimeSpan);
        }
    }

    private Task StopListening()
    {
        _timer?.Dispose();
        _timer = null;
        _listening?.Dispose();
        _listening = null;
        return Task.CompletedTask;
    }

    public Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => StopListening();
}
