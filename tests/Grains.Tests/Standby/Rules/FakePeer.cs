using System.Collections.Concurrent;
using System.Collections.Immutable;
using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>Another silo, whose answers a test chooses.</summary>
internal sealed class FakePeer(int port) : ISiloStandbyGrain, ISiloRouterGrain, ISiloSettingsGrain
{
    public SiloAddress Address { get; } = SiloAddress.FromParsableString($"127.0.0.1:{port}@1");

    public SiloStatus Status { get; set; } = SiloStatus.Active;

    /// <summary>The grain types of its manifest; null if that has not arrived.</summary>
    public string[]? GrainTypes { get; set; } = [LockGrainTypes.Lock, LockGrainTypes.Standby, LockGrainTypes.Settings];

    /// <summary>The properties of each grain type in its manifest.</summary>
    public ImmutableDictionary<string, string> GrainProperties { get; set; } =
        ImmutableDictionary.Create<string, string>(StringComparer.Ordinal);

    public Func<Task<ReleaseResult?>> OnLookUp { get; set; } = static () => throw new NotSupportedException();

    public Func<Task<bool>> OnPing { get; set; } = static () => Task.FromResult(true);

    /// <summary>Whether it has standbys, when it is asked for the silent silos.</summary>
    public Func<Task<bool>> OnSurvey { get; set; } = static () => throw new NotSupportedException();

    public Func<string[], SiloAddress[]> OnLocate { get; set; } = static _ => throw new NotSupportedException();

    /// <summary>The result of each delivery of endings.</summary>
    public Task Delivery { get; set; } = Task.CompletedTask;

    public ConcurrentQueue<LeaseEnding> Endings { get; } = new();

    public byte Rank { get; set; }

    /// <summary>False for release 0.9.</summary>
    public bool HasRouter { get; set; } = true;

    public bool ReachesStore { get; set; } = true;

    public bool WasToldOfSilence { get; private set; }

    public bool RejectsComparison { get; set; }

    public static Task<bool> Unreachable() => Task.FromException<bool>(new SiloUnavailableException());

    public Task<bool> PingAsync(bool wasSilent)
    {
        WasToldOfSilence |= wasSilent;
        return OnPing();
    }

    public Task<byte[]> RankActorsAsync(string[] keys) => Task.FromResult(Array.ConvertAll(keys, _ => Rank));

    public Task<ReleaseResult?> LookUpReleaseAsync(LeaseEnding release) => OnLookUp();

    public Task ApplyEndingsAsync(LeaseEnding[] endings)
    {
        Array.ForEach(endings, Endings.Enqueue);
        return Delivery;
    }

    public ValueTask<Dictionary<string, string>?> GetAsync() =>
        RejectsComparison ? throw new UnauthorizedAccessException() : new(result: []);

    public async Task<SiloAddress[]?> FindSilentSilosAsync() => await OnSurvey() ? [] : null;

    public Task<bool> ReachesStoreAsync(bool mustRead) => Task.FromResult(ReachesStore);

    public async Task<ClusterSurvey> SurveyAsync() => new() { CanRelay = await OnSurvey() };

    public Task<object?> RelayAsync(RelayedCall call) => throw new NotSupportedException();

    public Task<LeaseSighting?> FindTestLeaseAsync(string key, Guid leaseId) => throw new NotSupportedException();

    public Task<SiloAddress[]> LocateAsync(string[] keys) => Task.FromResult(OnLocate(keys));

    public Task<bool> TakeHistoryAsync(byte[] intervals) => throw new NotSupportedException();

    public Task<object> ReadMembersAsync() => throw new NotSupportedException();

    public Task<LeaseSighting?> FindLeaseAsync(string key, Guid leaseId) => throw new NotSupportedException();
}
