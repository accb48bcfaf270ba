using System.Collections.Concurrent;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Silo.Tests;

/// <summary>What a key costs the grain directory of a cluster.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class GrainDirectoryCostTests
{
    private const int Keys = 40;

    [RedisTheory]
    [InlineData(nameof(PlacementKind.Local), 0)]
    [InlineData(nameof(PlacementKind.Random), Keys)]
    public async Task Acquire_OfNewKeys_LooksThemUpOnlyIfTheyMayStartElsewhere(string placement, int lookups)
    {
        var calls = new DirectoryCalls();
        var settings = new SiloSettings { Placement = Enum.Parse<PlacementKind>(placement) };
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, settings, calls);
        await using var second = await StartAsync(redis, settings, calls);

        foreach (var key in NewKeys())
        {
            Assert.Equal(LockOutcome.Granted, (await first.Service.AcquireAsync(key, NewRequest())).Outcome);
        }

        Assert.Equal(lookups, calls.KeysOf("LookupAsync"));
        Assert.Equal(Keys, calls.KeysOf("RegisterAsync"));
    }

    [RedisFact]
    public async Task Call_ForAKeyOnAnotherSilo_ReachesItsGrain_AndThatLocationIsRemembered()
    {
        var calls = new DirectoryCalls();
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, new SiloSettings(), new DirectoryCalls());
        await using var second = await StartAsync(redis, new SiloSettings(), calls);
        foreach (var key in NewKeys())
        {
            await first.Service.AcquireAsync(key, NewRequest());
            var host = (await first.Service.GetAsync(key)).Member;

            Assert.Equal(LockOutcome.Busy, (await second.Service.AcquireAsync(key, NewRequest())).Outcome);
            calls.Clear();

            Assert.Contains($":{first.SiloPort}:", host, StringComparison.Ordinal);
            Assert.Equal(host, (await second.Service.GetAsync(key)).Member);
            Assert.Equal(0, calls.KeysOf("RegisterAsync") + calls.KeysOf("LookupAsync"));
        }
    }

    [RedisFact]
    public async Task Acquire_WithAColocatedDirectory_RegistersEachGrainOnItsOwnSilo()
    {
        var calls = new DirectoryCalls();
        var settings = new SiloSettings { Directory = DirectoryKind.Colocated };
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, settings, calls);
        await using var second = await StartAsync(redis, settings, calls);
        await UntilBothAreMembersAsync(first);

        foreach (var key in NewKeys())
        {
            var grant = (await first.Service.AcquireAsync(key, NewRequest())).Grant!;
            Assert.Equal(ReleaseOutcome.Released, (await first.Service.ReleaseAsync(key, grant.LeaseId)).Outcome);
        }

        Assert.Equal(0, calls.KeysOf("LookupAsync"));
        Assert.Equal(Keys, calls.KeysOf("RegisterAsync"));
        Assert.All(calls.Registrations, static call => Assert.Equal(call.Host, call.Partition));
        Assert.Equal(2, calls.Registrations.DistinctBy(static call => call.Host).Count());
    }

    [RedisFact]
    public async Task Lock_WithAColocatedDirectory_StaysOnItsSiloWhenAnotherJoins()
    {
        var settings = new SiloSettings { Directory = DirectoryKind.Colocated };
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, settings, new DirectoryCalls());
        foreach (var key in NewKeys())
        {
            await first.Service.AcquireAsync(key, NewRequest());
        }

        await using var second = await StartAsync(redis, settings, new DirectoryCalls());

        foreach (var key in NewKeys())
        {
            Assert.Equal(LockOutcome.Busy, (await second.Service.AcquireAsync(key, NewRequest())).Outcome);
            var host = (await second.Service.GetAsync(key)).Member;
            Assert.Contains($":{first.SiloPort}:", host, StringComparison.Ordinal);
        }
    }

    [RedisTheory]
    [InlineData(true, "on the member 127.0.0.1:")]
    [InlineData(false, "on this silo, but not on the member 127.0.0.1:")]
    public async Task Start_BesideAMemberWithAnotherDirectory_IsRefusedUntilThatHasStopped(bool isFirst, string where)
    {
        var colocated = new SiloSettings { Directory = DirectoryKind.Colocated };
        var (before, after) = isFirst ? (colocated, new SiloSettings()) : (new SiloSettings(), colocated);
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, before, new DirectoryCalls());
        await first.Service.AcquireAsync("held", NewRequest());

        var error = await Assert.ThrowsAsync<ServerHostException>(() => StartAsync(redis, after, new DirectoryCalls()));
        await first.StopAsync();
        await using var second = await StartAsync(redis, after, new DirectoryCalls());

        Assert.StartsWith($"Silo:Directory is colocated {where}", error.Message, StringComparison.Ordinal);
        Assert.Equal(LockOutcome.Busy, (await second.Service.AcquireAsync("held", NewRequest())).Outcome);
    }

    private static Task UntilBothAreMembersAsync(RunningSilo silo) => Poll.UntilAsync(
        () => silo.Services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.Members.Values
            .Count(static member => member.Status == SiloStatus.Active) == 2,
        "two active silos",
        ChildProcess.Patience);

    private static IEnumerable<LockKey> NewKeys() =>
        Enumerable.Range(0, Keys).Select(static number => (LockKey)$"{DirectoryCalls.Prefix}{number}");

    private static LockRequest NewRequest() => new() { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(5) };

    private static Task<RunningSilo> StartAsync(RedisServer redis, SiloSettings settings, DirectoryCalls calls) =>
        RunningSilo.StartAsync(
            settings with { Clustering = ClusteringKind.Redis, Redis = redis.EndPoint },
            new StoreSettings
            {
                Kind = LeaseStoreKind.Redis,
                Masters = [$"{redis.EndPoint},{PatientRedis.Words}"],
                CommandTimeout = TimeSpan.FromSeconds(20),
            },
            services => services.AddSingleton<IOutgoingGrainCallFilter>(calls));

    private sealed record Call(string Method, GrainId Grain, SiloAddress? Host, SiloAddress? Partition);

    /// <summary>Records the calls that silos make to the grain directory for the keys of these tests.</summary>
    private sealed class DirectoryCalls : IOutgoingGrainCallFilter
    {
        public const string Prefix = "new/";

        private readonly ConcurrentQueue<Call> _calls = new();

        public IEnumerable<Call> Registrations => _calls.Where(static call => call.Method == "RegisterAsync");

        public int KeysOf(string method) =>
            _calls.Where(call => call.Method == method).DistinctBy(static call => call.Grain).Count();

        public void Clear() => _calls.Clear();

        public Task Invoke(IOutgoingGrainCallContext context)
        {
            var addresses = Enumerable.Range(0, context.Request.GetArgumentCount())
                .Select(context.Request.GetArgument)
                .Select(static argument => argument is GrainId id ? new GrainAddress { GrainId = id } : argument)
                .OfType<GrainAddress>()
                .Where(static address => address.GrainId.Key.ToString().StartsWith(Prefix, StringComparison.Ordinal));
            foreach (var address in addresses)
            {
                var partition = SystemTargetGrainId.TryParse(context.TargetId, out var id) ? id.GetSiloAddress() : null;
                _calls.Enqueue(new Call(context.MethodName, address.GrainId, address.SiloAddress, partition));
            }

            return context.Invoke();
        }
    }
}
