using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>A standby gives its keys back to their grains.</summary>
public sealed class KeyReturnTests : IDisposable
{
    private readonly StandbyRig _rig = new();

    private List<string> GrainCalls => [.. _rig.Grain.ReceivedCalls().Select(static call => call.GetMethodInfo().Name)];

    public void Dispose() => _rig.Dispose();

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Return_OfAHeldLock_EndsItsActorAndLetsTheGrainClaimTheLease(LockMode mode)
    {
        var reply = await _rig.Table.Get("k").AcquireAsync(new() { Id = RequestId.New(), Mode = mode }).Soon();

        _rig.Actors.Get("k");

        await UntilAsync(() => GrainCalls.Contains(nameof(ILockGrain.ConfirmAsync)));
        Assert.Equal([nameof(ILockGrain.DescribeAsync), nameof(ILockGrain.ConfirmAsync)], GrainCalls);
        await _rig.Grain.Received().ConfirmAsync(reply.Grant!.LeaseId.ToBits());
        Assert.Null(_rig.Table.Find("k"));
    }

    [Fact]
    public async Task Return_BeforeEverySiloHasTheEndings_Waits()
    {
        _rig.First.Delivery = FakePeer.Unreachable();
        _rig.Actors.ForwardToOtherSilos(new("k") { RevokedToken = 1 });

        var actor = _rig.Actors.Get("k");

        await UntilAsync(() => _rig.First.Endings.Count > 1);
        Assert.Same(actor, _rig.Table.Find("k"));
        Assert.True(actor.Activation!.IsStandby);
        _rig.First.Delivery = Task.CompletedTask;
        await UntilAsync(() => _rig.Table.Find("k") is null);
        Assert.Empty(GrainCalls);
    }

    [Fact]
    public async Task Return_WhileOneOfTwoSilosStaysSilent_Waits()
    {
        await Task.WhenAll(_rig.SilenceAsync(_rig.First), _rig.SilenceAsync(_rig.Second));
        var actor = _rig.Actors.Get("k");
        var pings = 0;

        _rig.First.OnPing = () => Task.FromResult(Interlocked.Increment(ref pings) > 0);

        await UntilAsync(() => Volatile.Read(ref pings) > 3);
        Assert.Same(actor, _rig.Table.Find("k"));
        _rig.Second.OnPing = static () => Task.FromResult(true);
        await UntilAsync(() => _rig.Table.Find("k") is null);
    }

    [Theory]
    [InlineData(typeof(UnauthorizedAccessException), nameof(ILockGrain.ConfirmAsync))]
    [InlineData(typeof(SiloUnavailableException), nameof(ILockGrain.DescribeAsync))]
    public async Task Return_WhoseGrainCallFails_IsRepeatedOnlyAfterAnOutage(Type error, string nextCall)
    {
        object? placement = null;
        _rig.Grain.When(static grain => grain.DescribeAsync().AsTask()).Do(_ =>
        {
            placement = RequestContext.Get(ContextEntries.PlacementHint);
            throw (Exception)Activator.CreateInstance(error)!;
        });
        await _rig.Table.Get("k").AcquireAsync(new() { Id = RequestId.New() }).Soon();

        _rig.Actors.Get("k");

        await UntilAsync(() => GrainCalls.Count > 1);
        Assert.Equal(nextCall, GrainCalls[1]);
        Assert.Equal(_rig.Self.Address, placement);
    }

    private static Task UntilAsync(Func<bool> condition) =>
        Poll.UntilAsync(condition, "the standby's next step", StandbyRig.Patience);
}
