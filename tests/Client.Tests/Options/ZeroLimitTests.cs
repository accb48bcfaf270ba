using LockActors.Actors;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace LockActors.Client.Tests;

/// <summary>Zero is the default of <see cref="AcquireOptions.Limit"/>, so setting it equals leaving it out.</summary>
public sealed class ZeroLimitTests
{
    [Fact]
    public async Task Limit_OfZero_TakesAnExclusiveLock()
    {
        using var service = new LocalLockService();
        using var client = new LockClient(service);
        var other = new AcquireOptions();
        var semaphore = new AcquireOptions { Limit = 5 };

        await using var literal = await client.AcquireAsync("a", new() { Limit = 0 });
        await using var copied = await client.AcquireAsync("b", new() { Limit = other.Limit });
        await using var reset = await client.AcquireAsync("c", semaphore with { Limit = 0 });

        Assert.All([literal, copied, reset], static handle => Assert.Equal(LockMode.Exclusive, handle.Mode));
    }

    [Theory]
    [InlineData(0, LockMode.Exclusive)]
    [InlineData(5, LockMode.Semaphore)]
    public async Task Limit_OfZero_InheritsTheClientsDefault(int clientLimit, LockMode expected)
    {
        using var service = new LocalLockService();
        using var client = new LockClient(service, new() { Acquire = new() { Limit = clientLimit } });

        await using var handle = await client.AcquireAsync("a", new() { Limit = 0 });

        Assert.Equal(expected, handle.Mode);
    }

    [Fact]
    public async Task Limit_OfZero_InTheConfiguration_LetsTheHostStart()
    {
        var services = new ServiceCollection();
        services.Configure<LockClientOptions>(
            new ConfigurationBuilder().AddInMemoryCollection([new("Acquire:Limit", "0")]).Build());
        services.AddLockClient().UseLocal();
        await using var provider = services.BuildServiceProvider();

        provider.GetRequiredService<IStartupValidator>().Validate();

        await using var handle = await provider.GetRequiredService<ILockClient>().AcquireAsync("a");
        Assert.Equal(LockMode.Exclusive, handle.Mode);
    }

    [Fact]
    public async Task Limit_OfZero_ForASemaphore_IsRefused()
    {
        using var service = new LocalLockService();
        using var client = new LockClient(service);

        var error = await Assert.ThrowsAsync<LockRejectedException>(
            () => client.AcquireAsync("a", new() { Mode = LockMode.Semaphore, Limit = 0 }).AsTask());

        Assert.Equal("Limit is 0; it must be 1 to 10000.", error.Message);
    }
}
