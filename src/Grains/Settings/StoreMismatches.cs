using System.Collections.Concurrent;
using LockActors.Actors.Monitoring;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains;

/// <summary>The silos of the cluster that are known to use another lease store than this one.</summary>
internal sealed class StoreMismatches(ILoggerFactory logs)
{
    private const string Subject = "silos";

    private readonly ILogger _log = logs.CreateLogger("LockActors.Grains");
    private readonly ConcurrentDictionary<SiloAddress, StoreFinding> _findings = new();

    /// <summary>An error for each such silo, which degrades health checks.</summary>
    public IReadOnlyList<StoreFinding> Findings => [.. _findings.Values];

    public void Add(SiloAddress silo, string evidence)
    {
        if (!_findings.ContainsKey(silo))
        {
            var finding = new LoggedFinding(
                Subject, StoreFindingLevel.Error, log => log.StoreDiffers(silo.Endpoint, evidence));
            finding.LogIfNew(_log, earlier: []);
            _findings[silo] = finding.Value;
        }
    }

    public void Remove(SiloAddress silo)
    {
        if (_findings.TryRemove(silo, out _))
        {
            _log.StoreDiffersNoMore(silo.Endpoint);
        }
    }
}
