using System.Globalization;
using LockActors.Actors;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The grace period of one Redis, or of one shard of a cluster, during which it accepts no new leases. A
/// restarted server or a promoted replica may have lost leases, and their holders restore them first.</summary>
/// <remarks>It applies even if replicas are awaited: <c>WAIT</c> does not say which of them have a lease, and it may
/// have expired on one whose clock is ahead.</remarks>
/// <param name="tag">The hash tag of the keys that identify the server.</param>
internal sealed class GracePeriod(string tag, TimeSpan length, TimeProvider time)
{
    private readonly Lock _gate = new();

    private volatile string _marker = "";
    private volatile RestartMarker? _expected;
    private volatile DataLoss? _loss;
    private string _markerOfLoss = "";
    private TimeSpan? _until;
    private TimeSpan _lostAt;
    private TimeSpan _regularEnd;
    private volatile bool _isEndConfirmed;
    private volatile bool _isUnwatched;
    private volatile bool _hasFoundNoMarker;
    private bool _isReplicated;
    private long _generation;
    private Task? _probe;

    public string Tag => tag;

    public RedisKey[] Keys { get; } = RedisKeys.Serving(tag);

    /// <summary>Whether the last known end has passed. It is false while the server is unknown.</summary>
    public bool IsOver { get; private set => Volatile.Write(ref field, value); }

    /// <summary>Whether a probe has found the grace period over, and not extended.</summary>
    public bool IsConfirmedOver => IsOver && _isEndConfirmed && BlockedFor == TimeSpan.Zero;

    /// <summary>Whether a new lease may be written now.</summary>
    public bool AdmitsLeases => IsConfirmedOver && !_isUnwatched;

    /// <summary>The last data loss of this server, or null.</summary>
    public DataLoss? Loss => _loss;

    /// <summary>The total length to which this process extends the grace period for all others because of its
    /// <see cref="Loss"/>; zero if it does not.</summary>
    public TimeSpan AnnouncedLength
    {
        get
        {
            lock (_gate)
            {
                return _loss?.AnnouncedFor is { Ticks: > 0 } left ? time.Monotonic() - _lostAt + left : default;
            }
        }
    }

    /// <inheritdoc cref="DataLoss.BlockedFor"/>
    private TimeSpan BlockedFor => _loss?.BlockedFor ?? TimeSpan.Zero;

    /// <summary>Whether a poll has been skipped and not made up for, so that a new lease needs a probe first.
    /// </summary>
    public bool IsUnwatched => _isUnwatched;

    /// <summary>Whether the configured length has passed, and only an extension remains.</summary>
    public bool IsExtended
    {
        get
        {
            lock (_gate)
            {
                var now = time.Monotonic();
                return _regularEnd <= now && now < _until;
            }
        }
    }

    /// <summary>What is left of the configured length.</summary>
    public TimeSpan RegularLeft
    {
        get
        {
            lock (_gate)
            {
                return new(Math.Max(0, (_regularEnd - time.Monotonic()).Ticks));
            }
        }
    }

    /// <summary>Whether the server has reported when its grace period began.</summary>
    public bool IsKnown => Left() is not null;

    /// <summary>Changes whenever another server may answer.</summary>
    public long Generation => Volatile.Read(ref _generation);

    /// <summary>The value of the <see cref="RestartMarker"/> that was read last; empty before the first
    /// probe.</summary>
    public string Marker => _marker;

    /// <summary>Whether a probe may write a new marker. At the first contact, a probe must have found it missing
    /// before. The write hides that sign of a data loss, and its reply may be lost or overtaken by another.</summary>
    public bool MayWriteMarker => _marker.Length > 0 || _hasFoundNoMarker;

    /// <summary>What a script must find before it writes a new lease; null where scripts cannot read it.</summary>
    public RestartMarker? Expected => _expected;

    /// <summary>Explains why no lock is granted, for error messages.</summary>
    public static string Describe(string master, TimeSpan left) => string.Create(
        CultureInfo.InvariantCulture,
        $"{master} restarted or failed over and may have lost leases, so it grants no lock for another "
        + $"{OptionRanges.Show(TimeSpan.FromSeconds(Math.Ceiling(left.TotalSeconds)))} (GracePeriod)");

    /// <summary>Explains the same while the grace period lasts beyond its configured length.</summary>
    public static string DescribeExtended(string master, TimeSpan left) =>
        $"{Describe(master, left)}, or longer while leases have not been restored; event 1037 names a silo's reason";

    /// <summary>The remaining time of the grace period, or null while the server is unknown.</summary>
    public TimeSpan? Left()
    {
        lock (_gate)
        {
            var left = _until - time.Monotonic();
            var blockedFor = BlockedFor;
            left = left < blockedFor ? blockedFor : left;
            IsOver = left == TimeSpan.Zero;
            return left;
        }
    }

    /// <summary>Waits until the rest of the grace period has passed on the store's clock or in real time. Real time is
    /// enough, because holders restore their leases in it.</summary>
    public async Task WaitOnEitherClockAsync(TimeProvider real)
    {
        var server = (Generation, Marker);
        var left = Left() ?? TimeSpan.Zero;
        await Task.WhenAny(Task.Delay(left, time), Task.Delay(left, real)).ConfigureAwait(false);
        lock (_gate)
        {
            if (left > TimeSpan.Zero && server == (_generation, _marker))
            {
                _until = time.Monotonic();
                IsOver = BlockedFor == TimeSpan.Zero;
            }
        }
    }

    /// <summary>Forgets the server, because the next reply may come from another one.</summary>
    public void Invalidate()
    {
        lock (_gate)
        {
            _until = null;
            IsOver = false;
            _generation++;

            // A probe in flight may be waiting for a server that is gone.
            _probe = null;
        }
    }

    /// <summary>Notes that the server had no current marker when this process first reached it.</summary>
    public void OnMarkerMissing() => _hasFoundNoMarker = true;

    public void OnPollSkipped() => _isUnwatched = true;

    /// <summary>Notes that a probe has checked everything that the skipped polls would have.</summary>
    public void OnSkippedPollsMadeUp() => _isUnwatched = false;

    /// <summary>Returns the probe in flight, or starts one.</summary>
    public Task ProbeOnce(Func<GracePeriod, Task> probe)
    {
        lock (_gate)
        {
            return _probe is { IsCompleted: false }
                ? _probe
                : _probe = BackgroundWork.Detach(() => Task.Run(() => probe(this))).Observed();
        }
    }

    /// <summary>Records the data loss that a report shows. Call it before <see cref="Update"/> admits new leases.
    /// </summary>
    /// <param name="generation">The generation in which the probe began.</param>
    /// <returns>Null if the report shows none that is new, or if there is no grace period to extend.</returns>
    public DataLoss? DetectLoss(RestartProbeResult report, long generation)
    {
        lock (_gate)
        {
            // A marker that was there before this process came is left to the processes that knew the earlier one.
            var isFirstContact = _marker.Length == 0;
            var isLoss = isFirstContact
                ? _hasFoundNoMarker
                : generation == _generation && report.Marker.Length > 0 && report.Marker != _marker;
            if (!isLoss || length == TimeSpan.Zero || report.Marker == _markerOfLoss)
            {
                return null;
            }

            var age = report.Elapsed > TimeSpan.Zero ? report.Elapsed : TimeSpan.Zero;
            _markerOfLoss = report.Marker;
            _lostAt = time.Monotonic() - age;
            _loss?.IsSuperseded = true;
            return _loss = new()
            {
                ServerId = RestartProbeResult.ServerIdOf(report.Marker),
                Age = age,
                GracePeriod = length,
                IsFirstContact = isFirstContact,
            };
        }
    }

    /// <summary>Applies a server's report.</summary>
    /// <param name="generation">The generation in which the probe began.</param>
    /// <returns>Whether the server has changed or lost its data since the previous report.</returns>
    public bool Update(RestartProbeResult report, long generation)
    {
        lock (_gate)
        {
            // This is never reset: the next server may be the promoted replica, which has no replica yet.
            if (!_isReplicated && report is { IsReplicated: true, ShowsFailovers: true })
            {
                _isReplicated = true;
                _expected = _expected is null ? null : NewExpected();
            }

            var isNew = report.Marker.Length > 0 && report.Marker != _marker;
            if (generation != _generation)
            {
                return false;
            }

            if (!isNew && _until is { } known)
            {
                SetEnd(known, report);
                return false;
            }

            var left = length - new TimeSpan(Math.Clamp(report.Elapsed.Ticks, 0, length.Ticks));
            _regularEnd = time.Monotonic() + left;
            SetEnd(_regularEnd, report);
            var isAnother = isNew && _marker.Length > 0;
            if (isNew)
            {
                _marker = report.Marker;
                _expected = NewExpected();
            }

            return isAnother;
        }
    }

    /// <summary>Undoes <see cref="DropIfUnchanged"/>. In a cluster a script also misses the marker while the slot of
    /// its lock is being moved.</summary>
    public void ExpectAgain()
    {
        lock (_gate)
        {
            _expected ??= _marker.Length > 0 ? NewExpected() : null;
        }
    }

    /// <summary>Stops expecting a marker that a script missed although it has not changed. Behind a proxy with several
    /// shards, the script of a lock does not see the keys of other slots.</summary>
    public void DropIfUnchanged(RestartMarker? missed)
    {
        lock (_gate)
        {
            if (ReferenceEquals(_expected, missed))
            {
                _expected = null;
            }
        }
    }

    private void SetEnd(TimeSpan earliest, RestartProbeResult report)
    {
        var now = time.Monotonic();
        var extended = length > TimeSpan.Zero ? now + report.ExtendedFor : now;
        _until = extended > earliest ? extended : earliest;
        _isEndConfirmed = _until <= now;
        IsOver = _isEndConfirmed && BlockedFor == TimeSpan.Zero;
    }

    private RestartMarker NewExpected() => new((byte[]?)Keys[0], _isReplicated ? $"+{_marker}" : _marker);
}
