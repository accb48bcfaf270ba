using LockActors.Actors;
using LockActors.Contracts;
using static LockActors.Engine.TimeMath;

namespace LockActors.Grains;

/// <summary>Decides how long nothing is granted after one data loss. The grace period may end only when every silo has
/// restored its leases, and the leases that no silo restores have lost their validity.</summary>
/// <remarks>It is not thread-safe. Its owner calls <see cref="Advance"/> until that returns false.</remarks>
internal sealed class GraceProlongation : IDisposable
{
    /// <summary>How long before the regular end of the grace period an extension is announced, and the least time that
    /// the other silos get for their answers before that.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromSeconds(1);

    /// <summary>The time that the other silos get at a first contact, when this one cannot call them yet.</summary>
    public static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(10);

    private readonly DataLoss _loss;
    private readonly GraceExtension _extension;
    private readonly LeaseHorizon _horizon;
    private readonly IRestorePeers _peers;
    private readonly TimeProvider _time;
    private readonly TimeSpan _lostAt;
    private readonly TimeSpan _announceSilenceAt;
    private readonly Dictionary<SiloAddress, UnrestoredSilo> _unrestored;

    /// <summary>When the leases have expired that no silo will restore.</summary>
    private TimeSpan _unclaimedUntil;

    /// <param name="predecessors">Only these count on a server that may be new, so that a new cluster does not wait.
    /// </param>
    public GraceProlongation(
        DataLoss loss, LeaseHorizon horizon, IRestorePeers peers, Predecessors predecessors, TimeProvider time)
    {
        _loss = loss;
        _extension = loss.Extend(time);
        _horizon = horizon;
        _peers = peers;
        _time = time;
        var now = time.Monotonic();
        _lostAt = now - loss.Age;
        _announceSilenceAt = Later(RegularEnd - Notice, now + (loss.IsFirstContact ? JoinTime : Notice));
        var owners = loss.IsFirstContact
            ? predecessors.Active
            : Array.ConvertAll(horizon.FindOwners(peers), static owner => owner.Address);
        _unrestored = owners.ToDictionary(static owner => owner, static _ => new UnrestoredSilo());
        _unclaimedUntil = loss.IsFirstContact
            ? Earlier(predecessors.CrashedUntil, horizon.ValidUntil(_lostAt))
            : horizon.UnclaimedUntil;
    }

    /// <summary>Whether a silo that has not been declared dead may still restore leases.</summary>
    public bool AwaitsRestores => _unrestored.Count > 0;

    /// <summary>Whether another silo may have restored a lease that had ended.</summary>
    public bool MayHaveOutdatedLeases { get; private set; }

    /// <summary>Whether another silo has lately served as a standby.</summary>
    public bool FollowsStandby { get; private set; }

    /// <summary>Why the grace period is extended for all processes, and until when; null while it is not.</summary>
    public (string Reason, TimeSpan Until)? Announced { get; private set; }

    private TimeSpan RegularEnd => _lostAt + _loss.GracePeriod;

    /// <summary>Reads the answers of the other silos, asks again, and updates the extension.</summary>
    /// <returns>False if the extension is no longer needed.</returns>
    public bool Advance()
    {
        AskUnrestoredSilos();
        var now = _time.Monotonic();
        var until = _unrestored.Values.Select(static silo => silo.ValidUntil).Append(_unclaimedUntil).Max();
        if (_loss.IsSuperseded || until <= now)
        {
            return false;
        }

        if (_unrestored.Count > 0 && now >= _announceSilenceAt)
        {
            Announce($"silo {_unrestored.Keys.Min()!.Endpoint} has not restored its leases", until);
        }
        else
        {
            Announce("a silo has failed or stopped, and no other silo may have claimed its leases", _unclaimedUntil);
        }

        return true;
    }

    public void Dispose() => _extension.Dispose();

    private void Announce(string reason, TimeSpan until)
    {
        if (until > Later(_time.Monotonic(), RegularEnd))
        {
            _extension.Announce(atLeastUntil: _unclaimedUntil, atMostUntil: until);
            Announced = (reason, until);
            MayHaveOutdatedLeases = true;
        }
    }

    private void AskUnrestoredSilos()
    {
        var owners = _unrestored.Count > 0 ? _horizon.FindOwners(_peers) : [];
        foreach (var (address, silo) in _unrestored.ToArray())
        {
            silo.ValidUntil = Later(silo.ValidUntil, _horizon.ValidUntil(_lostAt, address));
            var owner = Array.Find(owners, owner => owner.Address.Equals(address));
            if (silo.Call is { IsCompletedSuccessfully: true, Result: { } report })
            {
                OnRestored(report);
            }
            else if (_horizon.HasNoLeases(address))
            {
                OnRestored(_loss.IsFirstContact ? new(address) : _horizon.CreateReport(address));
            }
            else if (owner == default)
            {
                _unrestored.Remove(address);
                _unclaimedUntil = Later(_unclaimedUntil, silo.ValidUntil);
            }
            else if (silo.Call is not { IsCompleted: false } && owner.Status == SiloStatus.Active)
            {
                silo.Call = _peers.ReportIfRestoredAsync(owner, _loss.ServerId).Observed();
            }
        }
    }

    /// <summary>Stops waiting for a silo, and adds what it knows. It may be older than this one.</summary>
    private void OnRestored(LeaseReport report)
    {
        _unrestored.Remove(report.Silo);
        _unclaimedUntil = Later(_unclaimedUntil, _time.Monotonic() + report.UnclaimedFor);
        MayHaveOutdatedLeases |= report.MayHaveOutdatedLeases;
        FollowsStandby |= report.HasServedAsStandby;
    }

    private sealed class UnrestoredSilo
    {
        /// <summary>When its lost leases have expired.</summary>
        public TimeSpan ValidUntil { get; set; } = LongAgo;

        /// <summary>The last call that asked it.</summary>
        public Task<LeaseReport?>? Call { get; set; }
    }
}
