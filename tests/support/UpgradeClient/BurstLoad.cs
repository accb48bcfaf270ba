using System.Globalization;
using LockActors.Client;
using LockActors.Contracts;
using Orleans.Runtime.Placement;

namespace LockActors.UpgradeClient;

/// <summary>Acquires and releases 1,000 free locks of one silo at once.</summary>
internal sealed class BurstLoad(IGrainFactory grains)
{
    private const int Locks = 1000;

    private static readonly AcquireOptions Options = new() { Wait = TimeSpan.FromSeconds(10) };
    private static readonly TimeProvider Time = TimeProvider.System;

    private int _failed;
    private int _lost;

    /// <summary>Reads the port of the silo, prints "prepared", and runs at the next line. At the one after that it
    /// prints a result like <see cref="SteadyLoad"/>, with the time of the whole burst as the longest call.</summary>
    public async Task RunAsync()
    {
        Console.WriteLine("held");
        var port = int.Parse((await Input.ReadLineAsync())!, CultureInfo.InvariantCulture);
        var silos = await grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true);
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silos.Keys.Single(silo => silo.Endpoint.Port == port));

        // A key that recurs keeps its grain.
        for (var round = 0; round < 3; round++)
        {
            await UseAllAsync();
        }

        Console.WriteLine("prepared");
        await Input.ReadLineAsync();
        var started = Time.GetTimestamp();
        await UseAllAsync();
        var took = (long)Time.GetElapsedTime(started).TotalMilliseconds;
        await Input.ReadLineAsync();
        Console.WriteLine($"result: {Locks} {_failed} {_lost} 0 {took}");
    }

    private Task UseAllAsync() => Task.WhenAll(Enumerable.Range(0, Locks).Select(UseAsync));

    private async Task UseAsync(int number)
    {
        try
        {
            await using var handle = await grains.GetGrain<ILockGrain>($"burst/{number}").AcquireAsync(Options);
            Interlocked.Add(ref _lost, await handle.ReleaseAsync() ? 0 : 1);
        }
        catch (Exception error)
        {
            Interlocked.Increment(ref _failed);
            Console.WriteLine($"{Time.GetUtcNow():mm:ss.f} failed: {error.Message}");
        }
    }
}
