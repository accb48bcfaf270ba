using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>Standbys serve no key of a silo until a test lease has shown that both use the same store.</summary>
public sealed class SharedStoreProbeTests
{
    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(StoreVerb.Place)]
    [InlineData(StoreVerb.Remove)]
    public async Task Probe_AfterAFailureHasLeftATestLease_DoesNotWaitForItsExpiry(StoreVerb failing)
    {
        var store = new SharedLeaseStore(_clock);
        var silo = Substitute.For<ILocalSiloDetails>();
        silo.SiloAddress.Returns(SiloAddress.FromParsableString("127.0.0.1:1@1"));
        var options = Options.Create(new LockGrainOptions { Store = new FailingOnce(store, failing) });
        using var probe = new SharedStoreProbe(options, silo, NullLoggerFactory.Instance, _clock);
        var first = probe.IsSharedAsync(FindAsync, default);
        _clock.Advance(1);
        await first.Soon();

        Assert.True(await probe.IsSharedAsync(FindAsync, default));

        async Task<Contracts.LeaseSighting?> FindAsync(LockKey key, LeaseId lease) =>
            await SharedStoreProbe.FindAsync(store, key, lease);
    }

    /// <summary>Loses the reply to the first write, or the first removal itself.</summary>
    private sealed class FailingOnce(ILeaseStore inner, StoreVerb failing) : ILeaseStore
    {
        private int _calls;

        public bool IsDurable => true;

        public async ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
        {
            var reply = await inner.PlaceAsync(key, effect);
            return Fails(effect) ? StoreReply.Failed : reply;
        }

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
            Fails(effect) ? new(StoreReply.Failed) : inner.RemoveAsync(key, effect);

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => inner.ReplaceAsync(key, effect);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => inner.ExtendAsync(key, effect);

        public ValueTask<StoredState> LoadAsync(LockKey key) => inner.LoadAsync(key);

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

        private bool Fails(in StoreEffect effect) => effect.Verb == failing && _calls++ == 0;
    }
}
