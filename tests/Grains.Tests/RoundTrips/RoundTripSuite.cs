using System.Runtime.CompilerServices;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The base of the tests that count the store calls for <see cref="Callers"/> concurrent callers of one key.
/// </summary>
/// <remarks>The usual bound is two writes: one for the first caller, and one for all that arrive during it.</remarks>
[Trait(TestLength.Name, TestLength.Medium)]
[Collection(nameof(RoundTripCollection))]
public abstract class RoundTripSuite(RoundTripHosts hosts, ITestOutputHelper output) : IAsyncLifetime
{
    private RoundTripRun? _run;
    private string _setup = "";

    /// <summary>Every combination of host and store that supports a mode, for each of some modes.</summary>
    public static TheoryData<HostKind, StoreKind, LockMode> Setups(params LockMode[] modes) => Setups(modes, null);

    /// <summary>The combinations in which several lock services can hold a lock together.</summary>
    public static TheoryData<HostKind, StoreKind, LockMode> SharingSetups(params LockMode[] modes) =>
        Setups(modes, [StoreKind.Redis, StoreKind.File]);

    public static TheoryData<HostKind, StoreKind, LockMode> AllModes =>
        Setups(LockMode.Exclusive, LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore);

    public static TheoryData<HostKind, StoreKind, LockMode> ReadersAndPermits =>
        Setups(LockMode.Shared, LockMode.Semaphore);

    private protected RoundTripRun Run => _run!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _run?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private protected async Task BeginAsync(HostKind host, StoreKind store, LockMode mode)
    {
        _run = await hosts.BeginAsync(host, store);
        _setup = $"{mode} | {host} | {store}";
    }

    /// <summary>Acquires the lock for some requests, as part of a test's arrangement.</summary>
    private protected async Task<LeaseId[]> HoldAsync(IEnumerable<LockRequest> requests, GatedHost? host = null)
    {
        var leases = LeasesOf(await Run.RunAsync(Acquire(requests), host));
        await Run.BeginCountingAsync();
        return leases;
    }

    /// <summary>Prints the count, and checks it.</summary>
    /// <param name="reads">Default: the one load with which a store may begin a key.</param>
    private protected void AssertAtMost(int writes, int reads = 1, [CallerMemberName] string test = "")
    {
        var count = Run.Count;
        output.WriteLine($"round trips | {test} | {_setup} | {count}");
        Assert.True(
            count.Writes <= writes && count.Reads <= reads,
            $"The store got {count}, and may get at most {writes} writes and {reads} reads.");
    }

    private static TheoryData<HostKind, StoreKind, LockMode> Setups(LockMode[] modes, StoreKind[]? stores)
    {
        TheoryData<HostKind, StoreKind, LockMode> setups = [];
        foreach (var (host, store, mode) in
            from host in Enum.GetValues<HostKind>()
            from store in stores ?? Enum.GetValues<StoreKind>()
            from mode in modes
            where host == HostKind.Silo || IsSupportedWithoutSilos(store, mode)
            select (host, store, mode))
        {
            setups.Add(host, store, mode);
        }

        return setups;
    }

    private static bool IsSupportedWithoutSilos(StoreKind store, LockMode mode) => store switch
    {
        StoreKind.Redis or StoreKind.File => mode != LockMode.Upgradeable,
        StoreKind.Redlock => mode == LockMode.Exclusive,
        _ => false,
    };
}
