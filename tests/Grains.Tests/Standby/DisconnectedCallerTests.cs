using LockActors.TestKit;
using static LockActors.Grains.Tests.TwoActivationsRig;

namespace LockActors.Grains.Tests;

/// <summary>The client of a proxied request disconnects before the grain has answered. Its server drops the answer, so
/// no client gets that grant.</summary>
public sealed class DisconnectedCallerTests : IDisposable
{
    private readonly TwoActivationsRig _rig = new();
    private readonly CancellationTokenSource _connection = new();

    public static TheoryData<LockMode> Modes => [.. Enum.GetValues<LockMode>()];

    public void Dispose()
    {
        _connection.Dispose();
        _rig.Dispose();
    }

    /// <summary>A client of release 0.10 may back off for longer than the confirm window.</summary>
    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Request_ThatIsRepeatedAfterTheDisconnect_KeepsItsLock(LockMode mode)
    {
        var request = Proxied(mode);
        await DisconnectDuringCallAsync(request);
        _rig.PassConfirmWindow();

        var again = await _rig.Service.AcquireAsync(Key, request).Soon();
        _rig.PassConfirmWindow();

        Assert.True(again.Grant?.Confirmed);
        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync());
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Call_ThatItsDisconnectHasOvertaken_LeavesTheLockFree(LockMode mode)
    {
        _rig.InTransit = call =>
        {
            _rig.Grain.DetachAsync(call.RequestId, call.Ask).AsTask().Observed();
            return call;
        };

        await _rig.Service.AcquireAsync(Key, Proxied(mode)).Soon();

        _rig.InTransit = static call => call;
        Assert.Equal(LockOutcome.Granted, await TryAsRivalAsync());
    }

    private static LockRequest Proxied(LockMode mode) => new()
    {
        Id = RequestId.New(),
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? 2 : 0,
        Ttl = TimeSpan.FromMinutes(1),
        OutlivesCall = true,
    };

    private async Task DisconnectDuringCallAsync(LockRequest request)
    {
        var load = new TaskCompletionSource();
        _rig.Store.LoadGate = load.Task;
        var acquiring = _rig.Service.AcquireAsync(Key, request, _connection.Token).AsTask();
        await _connection.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquiring.Soon());
        await _rig.Detached.Soon();

        load.SetResult();
        await _rig.LastAnswer.Soon();
    }

    private async Task<LockOutcome> TryAsRivalAsync() =>
        (await _rig.Service.AcquireAsync(Key, new() { Id = RequestId.New() }).Soon()).Outcome;
}
