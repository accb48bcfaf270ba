using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>Orleans refuses to write its state outside its scheduler.</summary>
public sealed class CallerGrain : Grain<CallerState>, ICallerGrain
{
    public async Task<int> CountUnderLockAsync(string key)
    {
        using var service = new OrleansLockService(GrainFactory);
        await using var locks = new LockClient(service);
        await locks.RunAsync(key, (_, _) => CountAsync());
        return State.Count;
    }

    public async Task<int> CountInElectionAsync(string key)
    {
        using var service = new OrleansLockService(GrainFactory);
        await using var locks = new LockClient(service);
        var scheduler = TaskScheduler.Current;
        var ended = new TaskCompletionSource();
        var options = new ElectionOptions
        {
            RetryPause = TimeSpan.FromHours(1),
            OnError = _ => State.Count += TaskScheduler.Current == scheduler ? 1 : 0,
        };
        await using var election = await locks.ElectLeaderAsync(
            key,
            gained: async (_, _) =>
            {
                await CountAsync();
                throw new InvalidOperationException("The leader's work failed.");
            },
            lost: async () =>
            {
                try
                {
                    await CountAsync();
                }
                finally
                {
                    ended.SetResult();
                }
            },
            options);
        await ended.Task;
        return State.Count;
    }

    public async Task<FencingToken> AcquireAsync(LockKey key, TimeSpan wait)
    {
        await using var handle = await GrainFactory.GetGrain<ILockGrain>(key.Value).AcquireAsync(wait);
        await CountAsync();
        return handle.FencingToken;
    }

    public Task ThrowAsync(Exception exception) => throw exception;

    public Task StoreAsync(LockKey key, FencingToken token)
    {
        State.Key = key;
        State.Token = token;
        return WriteStateAsync();
    }

    public async Task<(LockKey Key, FencingToken Token)> LoadAsync()
    {
        State = new();
        await ReadStateAsync();
        return (State.Key, State.Token);
    }

    private async Task CountAsync()
    {
        State.Count++;
        await WriteStateAsync();
    }
}
