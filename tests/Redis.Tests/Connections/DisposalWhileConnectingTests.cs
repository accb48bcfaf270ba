using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A connection that opens after its owner was disposed of is closed. It would otherwise reconnect for the
/// life of the process.</summary>
public sealed class DisposalWhileConnectingTests : OneRedisTestBase
{
    private const string Name = "late-connection";

    [RedisFact]
    public async Task Dispose_WhileTheMasterConnects_ClosesTheConnection()
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        var clock = new SimClock();
        await using var source = new ConnectionSource(OptionsOf(relay), clock);
        var link = new MasterConnection(source, "lock:", clock, NullLogger.Instance);

        await Assert.ThrowsAsync<ObjectDisposedException>(() => DisposeDuringAsync(relay, link, link.ConnectAsync));

        await Assert.ThrowsAsync<ObjectDisposedException>(link.OpenAsync);
        await UntilClosedAsync();
    }

    [RedisFact]
    public async Task Dispose_WhileAConnectionForReplicatedWritesOpens_ClosesIt()
    {
        var connecting = new TaskCompletionSource<IConnectionMultiplexer>();
        var owner = new ReplicaAckConnection(() => connecting.Task);
        var opening = owner.OpenAsync();

        await owner.DisposeAsync();
        connecting.SetResult(await Rig.ConnectAsync($"name={Name}"));

        await Record.ExceptionAsync(() => opening);
        await UntilClosedAsync();
    }

    /// <summary>An ordinary Redis stands in for a Sentinel that knows no master.</summary>
    [RedisFact]
    public async Task Dispose_WhileSentinelConnects_ClosesTheConnectionAndOpensNoOther()
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        var options = OptionsOf(relay);
        options.ServiceName = "locks";
        SentinelTunnel.Install(options);
        var tunnel = (SentinelTunnel)options.Tunnel!;

        await DisposeDuringAsync(relay, tunnel, LookUpAsync);
        await LookUpAsync();

        // The client library does not name its connections to Sentinel.
        await Poll.UntilAsync(
            async () => (await Plain.ExecuteAsync("PUBSUB", "CHANNELS", "+switch-master")).Length == 0,
            "the end of the subscription",
            LockRequests.Patience);

        Task LookUpAsync() => tunnel.GetSocketConnectEndpointAsync(options.EndPoints[0], default).AsTask();
    }

    private static ConfigurationOptions OptionsOf(WithholdingRelay relay) =>
        ConfigurationOptions.Parse($"{relay.EndPoint},{PatientRedis.Words},name={Name}");

    private static async Task DisposeDuringAsync(WithholdingRelay relay, IAsyncDisposable owner, Func<Task> connect)
    {
        relay.Withhold();
        var connecting = connect();
        await Poll.UntilAsync(() => relay.Withheld.Length > 0, "the handshake", LockRequests.Patience);
        await owner.DisposeAsync();
        relay.Deliver();
        await connecting;
    }

    private Task UntilClosedAsync() => Poll.UntilAsync(
        async () => !$"{await Plain.ExecuteAsync("CLIENT", "LIST")}".Contains(Name, StringComparison.Ordinal),
        "the end of the connection",
        LockRequests.Patience);
}
