using System.Runtime.CompilerServices;
using LockActors.Actors;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>Keeps a silo that was declared dead during a process pause from storing new leases, holders and
/// holds when it resumes.</summary>
/// <remarks>Such a silo runs for a moment before Orleans terminates it, and serves the acquires in its socket buffers.
/// Their callers have cancelled them at its successor, so each lease would block its lock for a whole TTL. Mutual
/// exclusion does not depend on this guard, so it allows grants if the membership table does not answer.</remarks>
internal sealed class SiloPauseGuard : IGrantGuard, IDisposable
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1500);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A silo that has found this one silent reports it within this time.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly IMembershipTable _table;
    private readonly SiloAddress _silo;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private volatile Task<bool> _isMember = Task.FromResult(true);
    private long _lastTick;

    /// <summary>When the last pause ended. It is written before <see cref="_lastTick"/>, and read after it.</summary>
    private volatile StrongBox<long>? _resumedAt;

    public SiloPauseGuard(
        IMembershipTable table,
        ILocalSiloDetails silo,
        [FromKeyedServices(TimeProviderNames.Membership)] TimeProvider time)
    {
        _table = table;
        _silo = silo.SiloAddress;
        _time = time;
        _lastTick = time.GetTimestamp();
        _timer = BackgroundWork.Detach(() => time.CreateTimer(_ => Tick(), null, TickInterval, TickInterval));
    }

    public Task<bool> MayGrantAsync()
    {
        // After a pause, a call may run before the timer does.
        if (IsOverdue(_time.GetTimestamp()))
        {
            Tick();
        }

        return _isMember;
    }

    /// <summary>Whether a pause has ended so recently that no other silo may have reported the silence yet.</summary>
    public bool IsResuming()
    {
        var now = _time.GetTimestamp();
        return IsOverdue(now) || (_resumedAt is { } resumed && _time.GetElapsedTime(resumed.Value, now) < ReportTime);
    }

    public void Dispose() => _timer.Dispose();

    private bool IsOverdue(long now) => _time.GetElapsedTime(Volatile.Read(ref _lastTick), now) >= ShortestPause;

    private void Tick()
    {
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            if (IsOverdue(now))
            {
                _resumedAt = new(now);
                _isMember = BackgroundWork.Detach(ReadIsMemberAsync);
            }

            Volatile.Write(ref _lastTick, now);
        }
    }

    private async Task<bool> ReadIsMemberAsync()
    {
        try
        {
            var rows = await Task.Run(() => _table.ReadRowAsync(_silo)).Observed().WaitAsync(ReadTimeout, _time)
                .ConfigureAwait(false);
            return rows.TryGet(_silo)?.Item1.Status != SiloStatus.Dead;
        }
        catch (Exception)
        {
            // Orleans logs the failures of its own reads.
            return true;
        }
    }
}
