using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>The ports of silos that share a machine.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PortTests
{
    [Fact]
    public async Task Silos_StartedAtOnceWithoutPorts_EachHavePortsAndLocksOfTheirOwn()
    {
        var settings = new SiloSettings { MayMovePorts = true };
        var silos = await Task.WhenAll(RunningSilo.StartAsync(settings), RunningSilo.StartAsync(settings));

        foreach (var silo in silos)
        {
            // The same key is free on each, so none has joined another.
            var taken = await silo.Service.AcquireAsync("k", new LockRequest { Id = RequestId.New() });
            Assert.Equal(LockOutcome.Granted, taken.Outcome);
            using var cluster = JsonDocument.Parse((await silo.AskAsync("/v1/cluster")).Body);
            var only = Assert.Single(cluster.RootElement.GetProperty("members").EnumerateArray());
            Assert.Equal($"{silo.SiloPort}", only.GetProperty("address").GetString()!.Split(':')[1]);
        }

        Assert.NotEqual(silos[0].SiloPort, silos[1].SiloPort);
        Assert.NotEqual(silos[0].GatewayPort, silos[1].GatewayPort);
        await Task.WhenAll(silos.Select(static silo => silo.DisposeAsync().AsTask()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Port_ThatWasGivenAndIsInUse_IsRefusedInOneLine(bool isThatForSilos)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var (used, free) = (((IPEndPoint)other.LocalEndpoint).Port, FreePorts.Find(1)[0]);

        AssertRefused(isThatForSilos ? (used, free) : (free, used));
    }

    [Fact]
    public async Task Port_ThatAnotherSiloHas_IsRefusedInOneLine()
    {
        await using var silo = await RunningSilo.StartAsync(new SiloSettings());

        AssertRefused((silo.SiloPort, FreePorts.Find(1)[0]));
        foreach (var port in OperatingSystem.IsLinux() ? new[] { silo.SiloPort, silo.GatewayPort } : [])
        {
            // As the silo of an Orleans application does it.
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            Assert.Throws<SocketException>(() => socket.Bind(new IPEndPoint(IPAddress.Loopback, port)));
        }
    }

    [Fact]
    public void Reserve_WhileAnotherSiloHasThePair_TakesTheNext()
    {
        // Three pairs, and the one that is passed over.
        var ports = FreePorts.Find(8);
        var settings = new SiloSettings { SiloPort = ports[0], GatewayPort = ports[4], MayMovePorts = true };
        var first = SiloPorts.Reserve(settings);
        var second = SiloPorts.Reserve(settings);
        using var gateway = new TcpListener(IPAddress.Loopback, second.Gateway + 1);
        gateway.Start();
        var third = SiloPorts.Reserve(settings);
        Array.ForEach([first, second, third], static taken => taken.Free());

        Assert.Equal((first.Silo + 1, first.Gateway + 1), (second.Silo, second.Gateway));
        Assert.Equal((second.Silo + 2, second.Gateway + 2), (third.Silo, third.Gateway));
    }

    [Fact]
    public void Reserve_OfAnAddressOfAnotherMachine_SaysSo()
    {
        var settings = new SiloSettings { AdvertisedIp = "192.0.2.1" };

        var failure = Assert.Throws<ServerHostException>(() => SiloPorts.Reserve(settings));

        Assert.StartsWith("port 11111 of 192.0.2.1 (Silo:AdvertisedIp): ", failure.Message, StringComparison.Ordinal);
    }

    private static void AssertRefused((int Silo, int Gateway) ports)
    {
        var settings = new SiloSettings { SiloPort = ports.Silo, GatewayPort = ports.Gateway };

        var failure = Assert.Throws<ServerHostException>(() => SiloPorts.Reserve(settings));

        Assert.Equal(
            $"port {ports.Silo} or {ports.Gateway} on 127.0.0.1 is in use; "
            + "choose others with --silo-port N and --gateway-port N.",
            failure.Message);
        Assert.Equal(ServerHostException.UnavailableExitCode, failure.ExitCode);
    }
}
