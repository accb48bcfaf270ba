using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>A lock that a grain holds shows the grain's id.</summary>
public sealed class GrainHolderNameTests(RegisteredClientSilo silo) : IClassFixture<RegisteredClientSilo>
{
    private static readonly AcquireOptions Patient = new() { Wait = TimeSpan.FromMinutes(1) };

    private readonly string _key = $"{Guid.NewGuid()}";

    /// <summary>More grains wait than the lock's queue has places, as they could under the name of the process.
    /// </summary>
    [Fact]
    public async Task Acquire_ByMoreGrainsThanTheQueueTakes_NamesEachHolder()
    {
        var waits = new Dictionary<Task<ILockHandle>, int>();
        for (var number = 0; number < 4; number++)
        {
            var wait = await HolderGrain.RunAsync(Grain($"{number}"), services => ValueTask.FromResult(
                services.GetRequiredService<ILockClient>().AcquireAsync(_key, Patient).AsTask()));
            waits.Add(wait, number);
        }

        while (waits.Count > 0)
        {
            var granted = await Task.WhenAny(waits.Keys).Soon();
            waits.Remove(granted, out var number);
            await using var handle = await granted;
            Assert.Equal($"holder/{number}", await ShownAsync());
        }
    }

    [Theory]
    [InlineData(null, null, "holder/42")]
    [InlineData(null, "ann", "ann")]
    [InlineData("named", null, "billing")]
    public async Task Try_InAGrain_IsNamedAfterItUnlessTheApplicationChose(string? client, string? holder, string shown)
    {
        var options = new AcquireOptions { Holder = holder is null ? default : HolderName.Parse(holder) };

        await using var handle = await HolderGrain.RunAsync(
            Grain("42"),
            services => services.GetRequiredKeyedService<ILockClient>(client).TryAcquireAsync(_key, options));

        Assert.Equal(shown, await ShownAsync());
    }

    [Fact]
    public async Task Acquire_OfACachedLease_IsNamedAfterTheProcess()
    {
        var options = Patient with { KeepIdle = TimeSpan.FromSeconds(1) };

        await using var handle = await HolderGrain.RunAsync(
            Grain("42"), services => services.GetRequiredService<ILockClient>().AcquireAsync(_key, options));

        Assert.Contains($"/{Environment.ProcessId}-", await ShownAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("42", 1, null, "holder/42")]
    [InlineData("42", 1, "ann", "ann")]
    [InlineData("long", 100, null, "holder/#")]
    [InlineData("two\nlines", 1, null, "holder/#")]
    public async Task AcquireCall_FromAGrain_IsNamedAfterItUnlessItHasAName(
        string id, int repeats, string? holder, string start)
    {
        var result = await HolderGrain.RunAsync(
            Grain(string.Concat(Enumerable.Repeat(id, repeats))),
            services => services.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>(_key)
                .AcquireAsync(new AcquireCall { Holder = holder }));

        Assert.True(result.IsGranted);
        Assert.StartsWith(start, await ShownAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AcquireCall_FromAClient_IsNamedAfterItsRequest()
    {
        await silo.Grains.GetGrain<ILockGrain>(_key).AcquireAsync(new AcquireCall());

        Assert.StartsWith("request ", await ShownAsync(), StringComparison.Ordinal);
    }

    private IHolderGrain Grain(string id) => silo.Grains.GetGrain<IHolderGrain>(id);

    private async Task<string?> ShownAsync() =>
        (await silo.Grains.GetGrain<ILockGrain>(_key).DescribeAsync())!.Holder?.Name;
}
