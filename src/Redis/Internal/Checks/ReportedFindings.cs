using System.Collections.Immutable;
using LockActors.Actors.Monitoring;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis;

/// <summary>The findings about a master that other components make in the course of their work. Each stays until its
/// subject is cleared.</summary>
internal sealed class ReportedFindings(ILogger log)
{
    private ImmutableList<LoggedFinding> _all = [];

    public IEnumerable<LoggedFinding> All => Volatile.Read(ref _all);

    /// <summary>Adds and logs a finding, unless it is already known.</summary>
    public void Add(string subject, StoreFindingLevel level, Action<ILogger> write)
    {
        var finding = new LoggedFinding(subject, level, write);
        if (ImmutableInterlocked.Update(
            ref _all, all => all.Exists(old => old.Value == finding.Value) ? all : all.Add(finding)))
        {
            write(log);
        }
    }

    public void Clear(string subject) =>
        ImmutableInterlocked.Update(ref _all, all => all.RemoveAll(old => old.Value.Subject == subject));
}
