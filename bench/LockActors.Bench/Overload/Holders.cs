using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Grains that each hold a lock until they are told to release it.</summary>
internal sealed class Holders
{
    public const int Count = 500;

    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(2);

    private readonly TaskCompletionSource _allHold = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _work = Task.CompletedTask;
    private int _holding;
    private int _lost;

    /// <summary>The prefix of the holders' keys.</summary>
    public static string Prefix => "held/";

    /// <param name="ttl">Null for the default.</param>
    public static async Task<Holders> StartAsync(LocalSilos silos, TimeSpan? ttl)
    {
        var options = ttl is { } set ? new AcquireOptions { Ttl = set, Wait = Wait } : new() { Wait = Wait };
        var holders = new Holders();
        holders._work = (await Crowd.GatherAsync(silos.Grains, Count, () => holders.HoldAsync(silos, options)))
            .RunAsync();
        await holders._allHold.Task.WaitAsync(Wait);
        return holders;
    }

    /// <returns>How many had lost their lock.</returns>
    public async Task<int> ReleaseAsync()
    {
        _end.SetResult();
        await _work;
        return _lost;
    }

    private async Task HoldAsync(LocalSilos silos, AcquireOptions options)
    {
        await using var held =
            await silos.LocalGrains.GetGrain<ILockGrain>($"{Prefix}{Guid.NewGuid()}").AcquireAsync(options);
        if (Interlocked.Increment(ref _holding) == Count)
        {
            _allHold.SetResult();
        }

        await _end.Task;
        Interlocked.Add(ref _lost, held.IsHeld ? 0 : 1);
    }
}
