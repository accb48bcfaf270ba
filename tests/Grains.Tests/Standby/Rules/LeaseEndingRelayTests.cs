using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>The releases and revokes of a standby reach the other silos.</summary>
public sealed class LeaseEndingRelayTests : IDisposable
{
    private static readonly LeaseEnding Revoke = new("k") { RevokedToken = 1 };
    private static readonly LeaseEnding ReleaseWithoutHold = new("k");

    private readonly StandbyRig _rig = new();

    private LeaseEndingRelay Relay => field ??= new(_rig.Peers);

    public void Dispose() => _rig.Dispose();

    [Fact]
    public async Task Send_BesideASilentSilo_KeepsItsEndingsUntilItHasLeft()
    {
        await _rig.SilenceAsync(_rig.First);
        Relay.Add(Revoke);

        await Relay.SendAsync();

        Assert.Equal((0, 1, false), (_rig.First.Endings.Count, _rig.Second.Endings.Count, Relay.IsEmpty));
        _rig.First.Status = SiloStatus.Dead;
        await Relay.SendAsync();
        Assert.True(Relay.IsEmpty);
    }

    [Fact]
    public async Task Send_AfterAnOutage_RepeatsOnlyWhatMayRunTwice()
    {
        Relay.Add(ReleaseWithoutHold);
        Relay.Add(Revoke);
        _rig.First.Delivery = FakePeer.Unreachable();
        await Assert.ThrowsAsync<SiloUnavailableException>(Relay.SendAsync);
        _rig.First.Delivery = Task.CompletedTask;

        await Relay.SendAsync();

        Assert.Equal([ReleaseWithoutHold, Revoke, Revoke], _rig.First.Endings);
        Assert.Equal([ReleaseWithoutHold, Revoke], _rig.Second.Endings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Send_ThatOneSiloRejects_ReachesTheOther(bool isFirst)
    {
        var (rejecting, other) = isFirst ? (_rig.First, _rig.Second) : (_rig.Second, _rig.First);
        rejecting.Delivery = Task.FromException(new UnauthorizedAccessException());
        Relay.Add(Revoke);

        await Assert.ThrowsAsync<UnauthorizedAccessException>(Relay.SendAsync);

        Assert.Equal([Revoke], other.Endings);
    }

    [Fact]
    public void Send_DuringADelivery_WaitsForIt()
    {
        _rig.First.Delivery = new TaskCompletionSource().Task;
        Relay.Add(Revoke);
        _ = Relay.SendAsync();

        Assert.False(Relay.SendAsync().IsCompleted);
    }
}
