using LockActors.Actors;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A master's address leads to an empty spare that has run for longer than <c>MaxTtl</c>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ReplacedMasterTests : IAsyncLifetime
{
    private const int Masters = 3;

    private RedisRig _rig = null!;
    private ReplicationPath[] _addresses = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_rig?.DisposeAsync() ?? default);
        await Task.WhenAll(_addresses.Select(static address => address.DisposeAsync().AsTask()));
    }

    [SkippableFact]
    public async Task Replacement_OfTwoMastersAsSoonAsItIsSafe_KeepsHeldLocksAndGrantsFreeOnes()
    {
        await StartAsync();
        var running = await OpenAsync(YoungMasters.CatchUp, Voter, Voter, Voter);
        var service = _rig.Service(running);
        var held = await service.TakeAsync("held", QuorumRig.LongTtl);

        for (var master = 0; master < 2; master++)
        {
            await LeadAsync(master, from: master, to: Masters + master);
            await Open(YoungMasters.Exclude).UntilSafeToRestartAsync();
        }

        Assert.Equal(LockOutcome.Busy, (await _rig.Service(Open(YoungMasters.CatchUp)).TryAsync("held")).Outcome);
        await service.RenewSoonAsync(held);
        await service.TakeSoonAsync("free");
    }

    [SkippableTheory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Replacement_AfterTheLastProcessHasEnded_HasNoVoteInANewOne(int replaced, bool hasOtherAddresses)
    {
        await StartAsync();
        var ended = await OpenAsync(YoungMasters.Exclude, Voter, Voter, Voter);
        await ((IAsyncDisposable)ended).DisposeAsync();
        for (var master = 0; master < replaced; master++)
        {
            await LeadAsync(master, from: master, to: Masters + master);
        }

        var store = hasOtherAddresses
            ? _rig.Store(static options => QuorumRig.Excluding(options) with
            {
                Masters = [options.Masters[Masters], options.Masters[1], options.Masters[2]],
            })
            : Open(YoungMasters.Exclude);

        await store.UntilStatusAsync(Young, replaced == 2 ? Young : Voter, Voter);
        await store.UntilReasonsAsync(reasons => reasons.Count(static one => one.Contains("no vote")) == replaced);
    }

    /// <summary>Release 0.8 has recorded nothing about its masters.</summary>
    [SkippableFact]
    public async Task Master_ThatWasUnreachableDuringTheUpgrade_VotesAtOnce()
    {
        await StartAsync();
        await _rig.Servers[2].AskAsync("ACL SETUSER default -eval");
        await _rig.Service(await OpenAsync(YoungMasters.Exclude, Voter, Voter, Unknown)).TakeAsync("first");

        await _rig.Servers[2].AskAsync("ACL SETUSER default +eval");

        await OpenAsync(YoungMasters.Exclude, Voter, Voter, Voter);
    }

    [SkippableFact]
    public async Task Master_ThatReturnsAfterItsReplacement_LosesItsAdmission()
    {
        await StartAsync();
        await _rig.Server.AdmitAsync();
        await OpenAsync(YoungMasters.CatchUp, Voter, Voter, Voter);
        await LeadAsync(0, from: 0, to: Masters);
        await Poll.UntilAsync(_rig.Servers[Masters].IsAdmittedAsync, "the admission", LockRequests.Patience);
        await Task.WhenAll(_rig.Servers.Select(static server => server.StepClockAsync(60)));
        await OpenAsync(YoungMasters.Exclude, Voter, Voter, Voter);
        await _rig.Server.AskAsync("SET {lock:}:copier paused");

        await LeadAsync(0, from: Masters, to: 0);

        await OpenAsync(YoungMasters.Exclude, Young, Voter, Voter);
        Assert.False(await _rig.Server.IsAdmittedAsync());
    }

    private async Task StartAsync()
    {
        var missing = RedisServer.WhyMissing ?? RedisServer.WhyNoOwnClock;
        Skip.If(missing is not null, missing);
        _rig = await RedisRig.StartAsync(Masters + 2, new() { HasOwnClock = true });
        await Task.WhenAll(_rig.Servers.Select(static async server =>
        {
            await server.StepClockAsync(3600);
            await Poll.UntilAsync(
                async () => new ServerInfo(await server.AskAsync("INFO server")).Uptime.TotalHours >= 1,
                "an hour of uptime",
                LockRequests.Patience);
        }));
        _addresses = [.. _rig.Servers.Take(Masters).Select(ReplicationPath.To)];
    }

    private async Task LeadAsync(int address, int from, int to)
    {
        _addresses[address].LeadTo(_rig.Servers[to]);
        await _rig.Servers[from].AskAsync("CLIENT KILL TYPE normal");
        await _rig.Servers[from].AskAsync("CLIENT KILL TYPE pubsub");
    }

    private ILeaseStore Open(YoungMasters young) => _rig.Store(options => options with
    {
        Masters = [.. _addresses.Select(static address => $"{address.EndPoint},{PatientRedis.Words}")],
        YoungMasters = young,
    });

    private async Task<ILeaseStore> OpenAsync(YoungMasters young, params VoterStatus[] statuses)
    {
        var store = Open(young);
        await store.UntilStatusAsync(statuses);
        return store;
    }
}
