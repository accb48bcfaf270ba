using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Engine;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests.Http;

/// <summary>Why a lease store does not answer reaches the exceptions and the log of the client.</summary>
public sealed class StoreFailureCauseTests
{
    private const string Cause = "redis-1: no answer in 1s";

    [Fact]
    public async Task Renew_WhenTheStoreIsSilent_TellsItsCause()
    {
        using var log = new LogLines(LogLevel.Warning);
        await using var server = await StartAsync(places: true);
        using var service = new HttpLockService(
            server.Address, PatientHttp.Options, log: new Logger<HttpLockService>(log));
        using var client = new LockClient(service, log: new Logger<LockClient>(log));
        var handle = await client.AcquireAsync(Some.Key);

        var error = await Assert.ThrowsAsync<LockUnavailableException>(() => handle.RenewAsync().AsTask().Soon());

        Assert.Contains(Cause, error.Message, StringComparison.Ordinal);
        Assert.Contains($"lock {Some.Key} failed ({Cause}).", Assert.Single(log.All), StringComparison.Ordinal);
        await handle.DisposeAsync();
    }

    [Fact]
    public async Task Acquire_WhenTheStoreIsSilent_LogsItsCause()
    {
        using var log = new LogLines(LogLevel.Warning);
        await using var server = await StartAsync(places: false);
        using var service = new HttpLockService(
            server.Address, PatientHttp.Options, log: new Logger<HttpLockService>(log));

        var reply = await service.AcquireAsync(Some.Key, Some.LockRequest(1)).Soon();

        Assert.Equal((LockOutcome.Unavailable, Cause), (reply.Outcome, reply.Cause));
        Assert.EndsWith($"HTTP 503 ({Cause}).", Assert.Single(log.All), StringComparison.Ordinal);
    }

    private static Task<RunningServer> StartAsync(bool places) => RunningServer.StartAsync(
        new LocalLockService(new LocalLockOptions { Store = new SilentStore(places) }));

    /// <summary>A store that takes leases, if at all, and answers no other change.</summary>
    private sealed class SilentStore(bool places) : ILeaseStore
    {
        public bool IsDurable => true;

        public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
            new(places ? StoreReply.Done : StoreReply.Unanswered(Cause));

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => new(StoreReply.Unanswered(Cause));

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => new(StoreReply.Done);

        public ValueTask<StoredState> LoadAsync(LockKey key) => new(new StoredState(IsKnown: true));

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
    }
}
