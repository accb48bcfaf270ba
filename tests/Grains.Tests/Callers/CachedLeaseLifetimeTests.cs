using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Grains.Tests;

/// <summary>When an Orleans application caches a lease, and when it gives it back. All clocks stand still.</summary>
public sealed class CachedLeaseLifetimeTests : IClassFixture<OneSilo>, IDisposable
{
    private readonly LockKey _key = $"cached/{Guid.NewGuid():N}";
    private readonly SimClock _clock = new();
    private readonly OneSilo _silo;
    private readonly IHost _application;
    private readonly OrleansLockService _other;

    public CachedLeaseLifetimeTests(OneSilo silo)
    {
        _silo = silo;
        _application = NewApplication(silo.Grains, _clock);
        _other = new(silo.Grains, time: new SimClock());
    }

    public interface ILockUser : IGrainWithStringKey
    {
        Task<LockState> UseThreeTimesAsync();
    }

    private ILockClient Locks => _application.Services.GetRequiredService<ILockClient>();

    public void Dispose()
    {
        _application.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task Lock_InALoopWithoutKeepIdle_IsFreeAfterEachRelease()
    {
        for (var i = 0; i < 10; i++)
        {
            await UseAsync(Locks, _key, times: 1, keepIdle: 0);

            Assert.Equal(LockState.Free, await StateAsync());
        }
    }

    [Fact]
    public async Task Try_ByAGrainCall_RecallsTheLease()
    {
        var last = await UseAsync(Locks, _key, times: 5);
        Assert.Equal(LockState.Held, await StateAsync());

        var tried = await _silo.Grains.GetGrain<ILockGrain>(_key.Value).AcquireAsync(new AcquireCall()).AsTask().Soon();

        Assert.True(tried.Grant!.Token > last);
    }

    [Fact]
    public async Task Service_ThatIsDisposedOf_GivesAnIdleLeaseBack()
    {
        await UseAsync(Locks, _key, times: 3);
        Assert.Equal(LockState.Held, await StateAsync());

        ((IDisposable)_application.Services.GetRequiredService<ILockService>()).Dispose();

        await UntilFreeAsync();
    }

    [Fact]
    public async Task Application_ThatStops_GivesBackTheLeaseOfEveryClient()
    {
        await using var own = new LockClient(_application.Services.GetRequiredService<ILockService>(), time: _clock);
        await UseAsync(own, _key, times: 3);
        Assert.Equal(LockState.Held, await StateAsync());

        _application.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await UntilFreeAsync();
    }

    /// <summary>Orleans makes some of its parts while it starts, so after a hosted service got its lock client.
    /// </summary>
    [Fact]
    public async Task Application_ThatIsDisposedOfWithoutAStop_GivesBackBeforeOrleansEnds()
    {
        LockState? atTheEnd = null;
        var application = NewApplication(
            _silo.Grains, _clock, new LatePart(async () => atTheEnd = await StateAsync()));
        var locks = application.Services.GetRequiredService<ILockClient>();
        application.Services.GetRequiredService<LatePart>();
        await application.StartAsync();
        await UseAsync(locks, _key, times: 3);

        await ((IAsyncDisposable)application).DisposeAsync();

        Assert.Equal(LockState.Free, atTheEnd);
    }

    [Fact]
    public async Task Call_OfAnEarlierClientThatAsksToLinger_IsGrantedWithoutAnOffer()
    {
        var call = new AcquireCall { MayLinger = true, TokenBlock = 17 };

        var result = await _silo.Grains.GetGrain<ILockGrain>(_key.Value).AcquireAsync(call).AsTask().Soon();

        Assert.Equal(TimeSpan.Zero, result.Grant!.KeepFor);
    }

    [Fact]
    public async Task Client_WithinAGrain_KeepsItsLeaseToo() =>
        Assert.Equal(LockState.Held, await _silo.Grains.GetGrain<ILockUser>(_key.Value).UseThreeTimesAsync());

    private static IHost NewApplication(IGrainFactory grains, TimeProvider time, LatePart? part = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(grains).AddSingleton(time).AddLockClient().UseOrleans();
        builder.Services.AddSingleton(_ => part!);
        return builder.Build();
    }

    /// <returns>The last token.</returns>
    private static async Task<long> UseAsync(ILockClient locks, LockKey key, int times, int keepIdle = 1)
    {
        var token = 0L;
        for (var i = 0; i < times; i++)
        {
            var handle = await locks.AcquireAsync(key, new() { KeepIdle = TimeSpan.FromSeconds(keepIdle) });
            token = handle.Token.Value;
            Assert.True(await handle.ReleaseAsync());
        }

        return token;
    }

    private async Task<LockState> StateAsync() => (await _other.GetAsync(_key)).State;

    private Task UntilFreeAsync() =>
        Poll.UntilAsync(async () => await StateAsync() == LockState.Free, "a free lock", TimeSpan.FromSeconds(20));

    private sealed class LatePart(Func<Task> onDisposal) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync() => await onDisposal();
    }

    public sealed class LockUser : Grain, ILockUser
    {
        public async Task<LockState> UseThreeTimesAsync()
        {
            using var application = NewApplication(GrainFactory, new SimClock());
            LockKey key = this.GetPrimaryKeyString();
            await UseAsync(application.Services.GetRequiredService<ILockClient>(), key, times: 3);
            return (await application.Services.GetRequiredService<ILockService>().GetAsync(key)).State;
        }
    }
}
