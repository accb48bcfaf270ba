using LockActors.Contracts;
using static LockActors.Engine.TimeMath;

namespace LockActors.Grains;

/// <summary>Knows which silos may own leases, and until when the leases of the cluster may be valid: all of them, and
/// those that have no restorer. Thread-safe.</summary>
/// <param name="maxTtl">The longest TTL that the silos grant.</param>
internal sealed class LeaseHorizon(TimeSpan maxTtl, TimeProvider time)
{
    /// <summary>The most by which the end of a long lease is rounded up, so that not every write needs a report.
    /// </summary>
    public static readonly TimeSpan Rounding = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _defaultTtl = Earlier(LockRequest.DefaultTtl, maxTtl);
    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, Role> _roles = [];
    private bool _hasRead;
    private long _longLeasesUntilTicks = LongAgo.Ticks;
    private TimeSpan _unclaimedUntil = LongAgo;

    /// <summary>What a silo of the membership table means for the leases. Only an owner changes its role.</summary>
    private enum Role
    {
        Owner,
        WithoutLeases,
        Lost,
    }

    /// <summary>Until when a lease may be valid that no silo would restore.</summary>
    public TimeSpan UnclaimedUntil
    {
        get
        {
            lock (_gate)
            {
                return _unclaimedUntil;
            }
        }
    }

    /// <summary>Until when a lease with more than the default TTL may be valid, as far as this silo knows.</summary>
    public TimeSpan LongLeasesUntil
    {
        get => new(Volatile.Read(ref _longLeasesUntilTicks));
        private set => Volatile.Write(ref _longLeasesUntilTicks, value.Ticks);
    }

    /// <summary>Until when a lease may be valid that was last written at some time.</summary>
    public TimeSpan ValidUntil(TimeSpan writtenAt) =>
        Later(Drift.GrantorDeadline(writtenAt, _defaultTtl), LongLeasesUntil);

    /// <summary>Records that this silo writes a lease.</summary>
    /// <returns>Whether the other silos must be told, because it lasts longer than they expect.</returns>
    public bool OnWriting(TimeSpan ttl)
    {
        if (ttl <= _defaultTtl)
        {
            return false;
        }

        var end = Drift.GrantorDeadline(time.Monotonic(), ttl);
        if (end <= LongLeasesUntil)
        {
            return false;
        }

        lock (_gate)
        {
            LongLeasesUntil = Later(LongLeasesUntil, end + Earlier(Rounding, ttl - _defaultTtl));
            return true;
        }
    }

    /// <summary>Records that some leases have had no restorer since a time.</summary>
    public void OnOwnerLost(TimeSpan lostAt)
    {
        lock (_gate)
        {
            _unclaimedUntil = Later(_unclaimedUntil, ValidUntil(lostAt));
        }
    }

    /// <summary>Reads the membership, and counts the leases of each owner that has left as unclaimed.</summary>
    /// <returns>The silos that may own leases.</returns>
    public Peer[] FindOwners(IRestorePeers peers)
    {
        lock (_gate)
        {
            var members = peers.All.Where(static peer => peer.Status != SiloStatus.Joining).ToList();
            var hasLostOwner = false;
            foreach (var gone in _roles.Keys.Except(members.Select(static peer => peer.Address)).ToList())
            {
                hasLostOwner |= _roles.Remove(gone, out var role) && role == Role.Owner;
            }

            foreach (var peer in members)
            {
                // A dead silo that was never seen has lived between two calls, unless it died before the first.
                var isDead = peer.Status == SiloStatus.Dead;
                var role = _roles.GetValueOrDefault(peer.Address, isDead && !_hasRead ? Role.Lost : Role.Owner);
                if (role == Role.Owner && (isDead || !peer.MayHostLocks))
                {
                    role = peer.MayHostLocks ? Role.Lost : Role.WithoutLeases;
                    hasLostOwner |= role == Role.Lost;
                }

                _roles[peer.Address] = role;
            }

            _hasRead = true;
            if (hasLostOwner)
            {
                OnOwnerLost(time.Monotonic());
            }

            return [.. members.Where(peer => _roles[peer.Address] == Role.Owner)];
        }
    }

    /// <summary>Whether a silo has no lock grains, or has handed over all its leases.</summary>
    public bool HasNoLeases(SiloAddress silo)
    {
        lock (_gate)
        {
            return _roles.GetValueOrDefault(silo, Role.Lost) == Role.WithoutLeases;
        }
    }

    public LeaseReport CreateReport(SiloAddress self)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            return new(self)
            {
                LongLeasesFor = Later(LongLeasesUntil, now) - now,
                UnclaimedFor = Later(_unclaimedUntil, now) - now,
            };
        }
    }

    public void Add(LeaseReport report)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            LongLeasesUntil = Later(LongLeasesUntil, now + report.LongLeasesFor);
            _unclaimedUntil = Later(_unclaimedUntil, now + report.UnclaimedFor);
            if (report.HasHandedOverAll)
            {
                _roles[report.Silo] = Role.WithoutLeases;
            }
        }
    }
}
