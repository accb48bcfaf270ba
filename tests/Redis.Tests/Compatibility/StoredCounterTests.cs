using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A store opens a quorum whose first master got its fencing counters from a copy by release 0.9, which cuts
/// each record to <c>LAST|FIRST|</c>.</summary>
public sealed class StoredCounterTests : IAsyncLifetime
{
    private const string Release = "3b28013e";

    private RedisRig _rig = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_rig?.DisposeAsync() ?? default);

    /// <summary>The second master missed the grant, so without the third only the copy has the counter.</summary>
    [RedisFact]
    public async Task Counter_ThatWasCut_IsBelowTheNextToken()
    {
        const long lastToken = 4_006_396_347_494_213;
        await LoadAsync("master-admitted.redis");
        await _rig.Server.AdmitAsync();
        var store = _rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        await _rig.Servers[2].KillAsync();

        var grant = await _rig.Service(store).TakeSoonAsync("released");

        Assert.InRange(grant.Token.Value, lastToken + 1, FencingToken.Highest);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_ThatStoppedAfterTheCounters_CompletesTheRecordOfAHeldLock()
    {
        const string fence = "{lock:held}:fence";
        await LoadAsync("master-copying.redis");
        Assert.Matches(@"^\d+\|\d+\|$", await _rig.Server.GetAsync(fence));
        await _rig.Server.AskAsync("DEL {lock:}:copier");

        await _rig.Store(QuorumRig.CatchingUp).UntilStatusAsync(Voter, Voter, Voter);

        Assert.Equal(await _rig.Servers[1].GetAsync(fence), await _rig.Server.GetAsync(fence));
        Assert.Equal("held", (await _rig.Service(masters: 1).GetAsync("held")).Holder?.Name);
    }

    private async Task LoadAsync(string restarted)
    {
        _rig = await RedisRig.StartAsync(3);
        string[] files = [restarted, "master-source.redis", "master-other-source.redis"];
        foreach (var (master, file) in files.Index())
        {
            await StoredKeys.LoadAsync(await _rig.PlainAsync(master), Release, file);
        }

        await Task.WhenAll(_rig.Servers.Skip(1).Select(QuorumMarker.AdmitAsync));
    }
}
