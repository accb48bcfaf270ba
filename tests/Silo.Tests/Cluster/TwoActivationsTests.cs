using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>Two activations of a key on a real store. The first is cut off, and does not hear that its client went on
/// at the second.</summary>
public sealed class TwoActivationsTests
{
    private static readonly Func<Activation, Activation, Task>[] Cases =
    [
        PlacedAgainAsync, NeverAnsweredAsync, ConfirmedElsewhereAsync, ReadersPlacedAgainAsync,
        UpgradeUndoneLateAsync, UpgradeMadeLateAsync, UpgradeGrantedElsewhereAsync,
    ];

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Lease_InRedis_IsNotTakenBackFromItsHolder(int masters)
    {
        await using var one = await RedisServer.StartAsync();
        await using var two = masters > 1 ? await RedisServer.StartAsync() : null;
        await using var three = masters > 1 ? await RedisServer.StartAsync() : null;
        var options = new RedisLeaseOptions
        {
            Masters = [.. new[] { one, two, three }[..masters].Select(at => $"{at!.EndPoint},{PatientRedis.Words}")],
            YoungMasters = YoungMasters.Allow,
            GracePeriod = TimeSpan.Zero,
            CommandTimeout = TimeSpan.FromSeconds(20),
            NodeTimeout = TimeSpan.FromSeconds(5),
        };
        var store = RedisLeaseStores.Create(options);
        await using var owned = (IAsyncDisposable)store;

        await RunCasesAsync(store, store);
    }

    [Fact]
    public async Task Lease_InAFile_IsNotTakenBackFromItsHolder()
    {
        await using var folder = new TempFolder();
        await using var store = new Sqlite.FileLeaseStore(
            folder.PathOf("locks.db"), TimeProvider.System, TimeSpan.FromMinutes(1));

        await RunCasesAsync(store, store);
    }

    [PostgresFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Lease_InPostgres_IsNotTakenBackFromItsHolder()
    {
        await using var postgres = await PostgresServer.StartAsync();
        var settings = new StoreSettings { Kind = LeaseStoreKind.Postgres, Postgres = postgres.Connection };
        await using var first = await RunningSilo.StartAsync(new SiloSettings(), settings);
        await using var second = await RunningSilo.StartAsync(new SiloSettings(), settings);

        await RunCasesAsync(first.LeaseStore, second.LeaseStore);
    }

    private static Task RunCasesAsync(ILeaseStore first, ILeaseStore second) => Assert.AllAsync(Cases, async run =>
    {
        var cutOff = new Activation(first, run.Method.Name);
        await cutOff.LoadAsync();
        await run(cutOff, new Activation(second, run.Method.Name));
    });

    private static async Task PlacedAgainAsync(Activation cutOff, Activation next)
    {
        await GoOnElsewhereAsync(cutOff, next);
        await cutOff.PassAsync(0.1);
        await AssertGrantsNothingAsync(cutOff);
    }

    private static async Task NeverAnsweredAsync(Activation cutOff, Activation next)
    {
        var request = await GoOnElsewhereAsync(cutOff, next);
        await cutOff.RunAsync((machine, _, now) => machine.Detach(default, request.Id, now));
        await AssertGrantsNothingAsync(cutOff);
    }

    private static async Task ConfirmedElsewhereAsync(Activation cutOff, Activation next)
    {
        var (earlier, request) = (Request(), Request());
        await cutOff.AcquireAsync(earlier);
        await cutOff.AcquireAsync(request);
        await cutOff.RunAsync((machine, call, now) => machine.Cancel(call, earlier.Id, now));
        await next.LoadAsync();
        await next.RunAsync((machine, call, now) => machine.Confirm(call, cutOff.GrantOf(request).Lease, now));

        Assert.Equal(AnswerKind.Renewed, next.Answers[^1].Kind);
        await AssertGrantsNothingAsync(cutOff);
    }

    private static async Task ReadersPlacedAgainAsync(Activation cutOff, Activation next)
    {
        var (earlier, later) = (Request(LockMode.Shared), Request(LockMode.Shared));
        await PlaceUnansweredAsync(cutOff, earlier);
        await next.LoadAsync();
        await cutOff.PassAsync(0.1);
        await next.AcquireAsync(later);

        Assert.True(cutOff.HasGranted(earlier) && next.HasGranted(later));
        Assert.Equal(cutOff.GrantOf(earlier).Token, next.GrantOf(later).Token);
    }

    private static async Task UpgradeUndoneLateAsync(Activation cutOff, Activation next)
    {
        (cutOff.LosesReplyTo, cutOff.Delays) = (StoreVerb.Replace, StoreVerb.Extend);
        var upgrade = await AskUpgradeAsync(cutOff);
        (cutOff.LosesReplyTo, cutOff.Delays) = (StoreVerb.None, StoreVerb.None);
        await cutOff.PassAsync(1);
        await cutOff.SendAsync(cutOff.Delayed);
        await next.LoadAsync();

        Assert.True(cutOff.HasGranted(upgrade));
        await AssertGrantsNothingAsync(next, LockMode.Shared);
    }

    private static async Task UpgradeMadeLateAsync(Activation cutOff, Activation next)
    {
        var reader = Request(LockMode.Shared);
        cutOff.Delays = StoreVerb.Replace;
        var upgrade = await AskUpgradeAsync(cutOff);
        await cutOff.RunAsync((machine, call, now) => machine.Cancel(call, upgrade.Id, now));
        await cutOff.AcquireAsync(reader);
        await cutOff.SendAsync(cutOff.Delayed);
        await next.LoadAsync();
        await next.AcquireAsync(upgrade);

        Assert.True(cutOff.HasGranted(reader));
        Assert.False(next.HasGranted(upgrade));
    }

    private static async Task UpgradeGrantedElsewhereAsync(Activation cutOff, Activation next)
    {
        (cutOff.LosesReplyTo, cutOff.Delays) = (StoreVerb.Replace, StoreVerb.Extend);
        var upgrade = await AskUpgradeAsync(cutOff);
        await next.LoadAsync();
        await next.AcquireAsync(upgrade);
        (cutOff.LosesReplyTo, cutOff.Delays) = (StoreVerb.None, StoreVerb.None);
        await cutOff.RunAsync((machine, call, now) => machine.Cancel(call, upgrade.Id, now));

        Assert.True(next.HasGranted(upgrade));
        await AssertGrantsNothingAsync(cutOff, LockMode.Shared);
    }

    private static async Task<LockRequest> AskUpgradeAsync(Activation at)
    {
        var reader = Request(LockMode.Upgradeable);
        await at.AcquireAsync(reader);
        var upgrade = Request(LockMode.Upgradeable) with { Raises = at.GrantOf(reader).Lease };
        await at.AcquireAsync(upgrade);
        return upgrade;
    }

    private static async Task<LockRequest> GoOnElsewhereAsync(Activation cutOff, Activation next)
    {
        var request = Request();
        await PlaceUnansweredAsync(cutOff, request);
        await next.LoadAsync();
        await next.AcquireAsync(request);
        Assert.True(next.HasGranted(request));
        return request;
    }

    private static async Task PlaceUnansweredAsync(Activation at, LockRequest request)
    {
        at.LosesReplyTo = StoreVerb.Place;
        await at.AcquireAsync(request);
        at.LosesReplyTo = StoreVerb.None;
    }

    /// <summary>For longer than grants wait to be confirmed, and silent waiters keep their places.</summary>
    private static async Task AssertGrantsNothingAsync(Activation at, LockMode mode = LockMode.Exclusive)
    {
        var request = Request(mode);
        for (var seconds = 0; seconds < 16; seconds++)
        {
            await at.AcquireAsync(request);
            await at.PassAsync(1);
        }

        Assert.False(at.HasGranted(request), "a second holder");
    }

    private static LockRequest Request(LockMode mode = LockMode.Exclusive) => new()
    {
        Id = RequestId.New(),
        Mode = mode,
        Ttl = LockLimits.Default.MaxTtl,
        Wait = TimeSpan.FromMinutes(1),
        Hold = TimeSpan.Zero,
    };
}
