using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Three Redis behind twemproxy, which runs a script on the shard of its first key.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ShardingProxyTests : IAsyncLifetime
{
    /// <summary>The client library gets through without knowing of the proxy, as it does with Envoy.</summary>
    private const string Undeclared = "protocol=resp2,$HELLO=,$CLIENT=,$CONFIG=,$INFO=,$CLUSTER=,$ECHO=,$PING=,$TIME=,"
        + "$SENTINEL=,$SUBSCRIBE=,$SELECT=,$SCRIPT=";

    private const string Declared = "proxy=Twemproxy";

    private RedisRig? _rig;
    private Twemproxy? _proxy;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_rig?.DisposeAsync() ?? default);
        await (_proxy?.DisposeAsync() ?? default);
    }

    [SkippableTheory]
    [InlineData(Declared, YoungMasters.Allow)]
    [InlineData(Declared, YoungMasters.Exclude)]
    [InlineData(Undeclared, YoungMasters.Allow)]
    [InlineData(Undeclared, YoungMasters.Exclude)]
    public async Task Locks_ThatAreTakenAtOnce_HaveOneHolderEach(string settings, YoungMasters youngMasters)
    {
        await StartAsync();
        var (first, second) = (Service(settings, youngMasters), Service(settings, youngMasters));

        // The second burst comes when the proxy has been probed.
        foreach (var burst in (string[])["a", "b"])
        {
            var replies = await Task.WhenAll(Enumerable.Range(0, 200).Select(at => first.TryAsync($"{burst}/{at}")));
            Assert.Empty(replies.Where(static reply => !reply.IsGranted).Take(1).ToList());
            var notRefused = 0;
            foreach (var reply in replies)
            {
                notRefused += (await second.TryAsync(reply.Grant!.Key)).Outcome == LockOutcome.Busy ? 0 : 1;
            }

            Assert.Equal(0, notRefused);
        }
    }

    [SkippableTheory]
    [InlineData(LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public async Task Lock_InEachMode_IsRenewedAndPassesToAWaitingProcess(LockMode mode, int limit)
    {
        await StartAsync();
        var service = Service(Declared);
        await using var first = new LockClient(Service(Declared));
        var held = await first.AcquireAsync(
            "k", new() { Mode = mode, Limit = limit, Ttl = LockRequests.Ttl, KeepIdle = TimeSpan.FromSeconds(1) });
        var waiting = service.TakeAsync("k", wait: LockRequests.Patience);
        await Poll.UntilAsync(
            async () => (await Task.WhenAll(_rig!.Servers.Select(IsAwaitedAsync))).Contains(true),
            "the waiting process",
            LockRequests.Patience);

        await held.RenewAsync();
        Assert.False(waiting.IsCompleted);
        Assert.True(await held.ReleaseAsync());

        Assert.True((await waiting).Token > held.Token);

        static async Task<bool> IsAwaitedAsync(RedisServer shard) =>
            await shard.AskAsync("EXISTS {lock:k}:line") == "1";
    }

    [SkippableTheory]
    [InlineData("+info")]
    [InlineData("-info")]
    public async Task Probe_TellsTheProxyFromOneServer(string rule)
    {
        await StartAsync();
        await Task.WhenAll(_rig!.Servers.Select(shard => shard.AskAsync($"ACL SETUSER default {rule}")));

        var proxied = _rig.Store(options => options with { Masters = [_proxy!.ConnectionString] });

        Assert.Equal(KeyRouting.Sharded, await proxied.ProbeRoutingAsync());
        Assert.Equal(KeyRouting.OneServer, await _rig.Store(masters: 1).ProbeRoutingAsync());
    }

    private async Task StartAsync()
    {
        Skip.If(Twemproxy.WhyMissing is not null, Twemproxy.WhyMissing);
        _rig = await RedisRig.StartAsync(masters: 3);
        _proxy = await Twemproxy.StartAsync(_rig.Servers);
    }

    private LocalLockService Service(string settings, YoungMasters youngMasters = YoungMasters.Exclude) =>
        _rig!.Service(options => options with
        {
            Masters = [$"{_proxy!.EndPoint},{settings},{PatientRedis.Words}"],
            YoungMasters = youngMasters,
        });
}
