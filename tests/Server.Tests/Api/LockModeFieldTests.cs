using System.Text.Json;
using LockActors.Wire;

namespace LockActors.Server.Tests;

/// <summary>Waiters and events have a mode where it is not exclusive, and otherwise look as they did before there were
/// modes.</summary>
public sealed class LockModeFieldTests
{
    [Fact]
    public void Waiter_TellsItsModeAndPermits_OnlyWhereItsLockIsShared()
    {
        var item = LockItem.Of(new LockSnapshot
        {
            Key = "k",
            State = LockState.Held,
            Waiters =
            [
                new WaiterSnapshot { Position = 1, Mode = LockMode.Semaphore, Permits = 2 },
                new WaiterSnapshot { Position = 2 },
            ],
        });

        var written = item.Waiters!.Select(static waiter =>
            JsonSerializer.SerializeToElement(waiter, WireJson.Default.WaiterItem)).ToList();

        Assert.Equal(
            ("semaphore", 2),
            (written[0].GetProperty("mode").GetString(), written[0].GetProperty("permits").GetInt32()));
        Assert.False(written[1].TryGetProperty("mode", out _) || written[1].TryGetProperty("permits", out _));
    }

    /// <summary>Servers and clients of different releases meet during an upgrade.</summary>
    [Theory]
    [InlineData("""{"position":1,"name":"me"}""", LockMode.Exclusive)]
    [InlineData("""{"position":1,"mode":"shared"}""", LockMode.Shared)]
    [InlineData("""{"position":1,"mode":"of a later release","colour":"red"}""", LockMode.Exclusive)]
    public void Waiter_OfAnotherRelease_IsRead(string json, LockMode expected)
    {
        var text = $$"""{"key":"k","state":"held","waiterCount":1,"waiters":[{{json}}]}""";

        var found = JsonSerializer.Deserialize(text, WireJson.Default.LockItem)!.ToSnapshot();

        Assert.Equal((expected, 0), (Assert.Single(found.Waiters).Mode, found.Waiters[0].Permits));
    }

    [Fact]
    public async Task Events_OfASharedLock_TellItsMode_AndThoseOfAnExclusiveOneDoNot()
    {
        await using var server = await RunningServer.StartAsync();
        using var events = await EventReader.OpenAsync(server);
        foreach (var mode in new[] { LockMode.Shared, LockMode.Exclusive })
        {
            var request = new LockRequest { Id = RequestId.New(), Mode = mode };
            var grant = (await server.Service.AcquireAsync("k", request)).Grant!;
            await server.Service.ReleaseAsync("k", grant.LeaseId);
        }

        var told = new List<string>();
        for (var i = 0; i < 4; i++)
        {
            var (kind, data) = await events.NextAsync();
            told.Add($"{kind} {(data.TryGetProperty("mode", out var mode) ? mode : "-")}");
        }

        Assert.Equal(["granted shared", "released shared", "granted -", "released -"], told);
    }
}
