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

    private readonly DataLoss _loss;
    private readonly GraceExtension _extension;
    private readonly LeaseHorizon _horizon;
    private readonly IRestorePeers _peers;
    private readonly TimeProvider _time;
    private readonly TimeSpan _lostAt;
    private readonly TimeSpan _announceSilenceAt;

    /// <summary>The silos that have not restored their leases, each with the last call that asked it.</summary>
    private readonly Dictionary<SiloAddress, Task<LeaseReport?>?> _unrestored = [];

    /// <summary>When the last lease that the store may have lost has lost its validity.</summary>
    private TimeSpan _allInvalidAt;

    /// <summary>The same for the leases that had no restorer at the time of the loss.</summary>
    private TimeSpan _unclaimedUntil;

    /// <param name="crashedUntil">Until when the leases of silos that crashed before this one started may be valid.
    /// Only they count on a server that may be new, so that a new cluster does not wait.</param>
    public GraceProlongation(
        DataLoss loss, LeaseHorizon horizon, IRestorePeers peers, TimeSpan crashedUntil, TimeProvider time)
    {
        _loss = loss;
        _extension = loss.Extend(time);
        _horizon = horizon;
        _peers = peers;
        _time = time;
        var now = time.Monotonic();
        _lostAt = now - loss.Age;
        _announceSilenceAt = Later(RegularEnd - Notice, now + Notice);
        _allInvalidAt = horizon.ValidUntil(_lostAt);
        _unclaimedUntil = crashedUntil;
        if (!loss.IsFirstContact)
        {
            _unrestored = horizon.FindOwners(peers)
                .ToDictionary(static owner => owner.Address, static Task<LeaseReport?>? (_) => null);
            _unclaimedUntil = horizon.UnclaimedUntil;
        }
    }

    /// <summary>Whether a silo that has not been declared dead may still restore leases.</summary>
    public bool AwaitsRestores { get; private set; } = true;

    /// <summary>Why the grace period is extended for all processes, and until when; null while it is not.</summary>
    public (string Reason, TimeSpan Until)? Announced { get; private set; }

    private TimeSpan RegularEnd => _lostAt + _loss.GracePeriod;

    /// <summary>Reads the answers of the other silos, asks again, and updates the extension.</summary>
    /// <returns>False if the extension is no longer needed.</returns>
    public bool Advance()
    {
        AskUnrestoredSilos();
        var now = _time.Monotonic();
        var unclaimedUntil = Earlier(_unclaimedUntil, _allInvalidAt);
        var until = _unrestored.Count > 0 ? _allInvalidAt : unclaimedUntil;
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
            Announce("a silo has failed or stopped, and no other silo may have claimed its leases", unclaimedUntil);
        }

        return true;
    }

    public void Dispose() => _extension.Dispose();

    private void Announce(string reason, TimeSpan until)
    {
        if (until > Later(_time.Monotonic(), RegularEnd))
        {
            _extension.AnnounceUntil(until);
            Announced = (reason, until);
        }
    }

    private void AskUnrestoredSilos()
    {
        var owners = _unrestored.Count > 0 ? _horizon.FindOwners(_peers) : [];
        foreach (var (silo, call) in _unrestored.ToArray())
        {
            if (call is { IsCompletedSuccessfully: true, Result: { } report })
            {
                OnRestored(report);
            }
            else if (_horizon.HasNoLeases(silo))
            {
                OnRestored(_horizon.CreateReport(silo));
            }
            else if (call is not { IsCompleted: false }
                && Array.Find(owners, owner => owner.Address.Equals(silo)) is { Status: SiloStatus.Active } owner)
            {
                _unrestored[silo] = _peers.ReportIfRestoredAsync(owner, _loss.ServerId).Observed();
            }
        }

        AwaitsRestores = Array.Exists(owners, owner => _unrestored.ContainsKey(owner.Address));
    }

    /// <summary>Stops waiting for a silo, and adds what it knows. It may be older than this one.</summary>
    private void OnRestored(LeaseReport report)
    {
        var now = _time.Monotonic();
        _unrestored.Remove(report.Silo);
        _allInvalidAt = Later(_allInvalidAt, now + report.LongLeasesFor);
        _unclaimedUntil = Later(_unclaimedUntil, now + report.UnclaimedFor);
    }
}
