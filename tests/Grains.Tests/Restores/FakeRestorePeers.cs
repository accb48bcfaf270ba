using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>Two other silos with lock grains, whose states and answers a test chooses.</summary>
internal sealed class FakeRestorePeers : IRestorePeers
{
    public static readonly SiloAddress First = AddressOf(2);
    public static readonly SiloAddress Second = AddressOf(3);

    private readonly Dictionary<SiloAddress, Peer> _peers = [];

    public FakeRestorePeers()
    {
        Set(First, SiloStatus.Active);
        Set(Second, SiloStatus.Active);
    }

    public SiloAddress Self { get; } = AddressOf(1);

    public IReadOnlyList<Peer> All => [.. _peers.Values];

    /// <summary>The silos whose calls time out.</summary>
    public HashSet<SiloAddress> Silent { get; } = [];

    public Func<SiloAddress, LeaseReport?> ReportOf { get; set; } = static silo => new(silo);

    public Func<HandedOverLease[], Task<HandOverClaim[]>> OnClaim { get; set; } =
        static leases => Task.FromResult(new HandOverClaim[leases.Length]);

    public ConcurrentQueue<(SiloAddress To, LeaseReport Report)> Sent { get; } = new();

    public static SiloAddress AddressOf(int port) => SiloAddress.FromParsableString($"127.0.0.1:{port}@1");

    public void Set(SiloAddress silo, SiloStatus status, bool mayHostLocks = true) =>
        _peers[silo] = new(silo, status, mayHostLocks, CoordinatesRestores: mayHostLocks);

    public void Remove(SiloAddress silo) => _peers.Remove(silo);

    public Task SendReportAsync(SiloAddress silo, LeaseReport report)
    {
        Sent.Enqueue((silo, report));
        return AnswerAsync(silo, static () => Task.FromResult(true));
    }

    public Task<LeaseReport?> ReportIfRestoredAsync(Peer silo, string serverId) =>
        AnswerAsync(silo.Address, () => Task.FromResult(ReportOf(silo.Address)));

    public Task<HandOverClaim[]> ClaimAsync(SiloAddress silo, HandedOverLease[] leases) =>
        AnswerAsync(silo, () => OnClaim(leases));

    private Task<T> AnswerAsync<T>(SiloAddress silo, Func<Task<T>> answer) =>
        Silent.Contains(silo) ? Task.FromException<T>(new TimeoutException()) : answer();
}
