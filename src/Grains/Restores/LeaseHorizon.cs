using LockActors.Contracts;
using static LockActors.Engine.TimeMath;

namespace LockActors.Grains;

/// <summary>Knows which silos may own leases, until when the leases of each may be valid, and until when a lease
/// without a restorer may be. Thread-safe.</summary>
/// <param name="maxTtl">The longest TTL that the silos grant.</param>
internal sealed class LeaseHorizon(TimeSpan maxTtl, TimeProvider time)
{
    private readonly TimeSpan _defaultTtl = Earlier(LockRequest.DefaultTtl, maxTtl);
    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, Role> _roles = [];
    private readonly Dictionary<SiloAddress, (TimeSpan Until, long Version)> _longLeasesOfOthers = [];
    private bool _hasRead;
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

    /// <summary>Until when a lease of this silo with more than the default TTL may be valid.</summary>
    public LongLeaseBound LongLeases { get; } = new(Earlier(LockRequest.DefaultTtl, maxTtl), time);

    /// <summary>Until when a lease of a silo may be valid that it last wrote at some time.</summary>
    /// <param name="owner">Default: this silo.</param>
    public TimeSpan ValidUntil(TimeSpan writtenAt, SiloAddress? owner = null)
    {
        lock (_gate)
        {
            var longLeases = owner is null ? LongLeases.Current : LongLeasesOf(owner);
            return Later(Drift.GrantorDeadline(writtenAt, _defaultTtl), longLeases.Until);
        }
    }

    /// <summary>Records that leases of a silo have had no restorer since a time.</summary>
    /// <param name="owner">Default: this silo.</param>
    public void OnOwnerLost(TimeSpan lostAt, SiloAddress? owner = null)
    {
        lock (_gate)
        {
            _unclaimedUntil = Later(_unclaimedUntil, ValidUntil(lostAt, owner));
        }
    }

    /// <summary>Reads the membership, and counts the leases of each owner that has left as unclaimed.</summary>
    /// <returns>The silos that may own leases.</returns>
    public Peer[] FindOwners(IRestorePeers peers)
    {
        lock (_gate)
        {
            var members = peers.All.Where(static peer => peer.Status != SiloStatus.Joining).ToList();
            foreach (var gone in _roles.Keys.Except(members.Select(static peer => peer.Address)).ToList())
            {
                if (_roles.Remove(gone, out var role) && role == Role.Owner)
                {
                    OnOwnerLost(time.Monotonic(), gone);
                }

                _longLeasesOfOthers.Remove(gone);
            }

            foreach (var peer in members)
            {
                // A dead silo that was never seen has lived between two calls, unless it died before the first.
                var isDead = peer.Status == SiloStatus.Dead;
                var role = _roles.GetValueOrDefault(peer.Address, isDead && !_hasRead ? Role.Lost : Role.Owner);
                if (role == Role.Owner && !peer.MayHostLocks)
                {
                    role = Role.WithoutLeases;
                }
                else if (role == Role.Owner && isDead)
                {
                    role = Role.Lost;
                    OnOwnerLost(time.Monotonic(), peer.Address);
                }

                _roles[peer.Address] = role;
            }

            _hasRead = true;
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
            var longLeases = LongLeases.Current;
            return new(self)
            {
                LongLeasesFor = Later(longLeases.Until, now) - now,
                LongLeasesVersion = longLeases.Version,
                UnclaimedFor = Later(_unclaimedUntil, now) - now,
            };
        }
    }

    public void Add(LeaseReport report)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            if (report.LongLeasesVersion >= LongLeasesOf(report.Silo).Version)
            {
                _longLeasesOfOthers[report.Silo] = (now + report.LongLeasesFor, report.LongLeasesVersion);
            }

            _unclaimedUntil = Later(_unclaimedUntil, now + report.UnclaimedFor);
            if (report.HasHandedOverAll)
            {
                _roles[report.Silo] = Role.WithoutLeases;
            }
        }
    }

    private (TimeSpan Until, long Version) LongLeasesOf(SiloAddress silo) =>
        _longLeasesOfOthers.GetValueOrDefault(silo, (LongAgo, 0));
}
