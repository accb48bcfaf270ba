using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The suite on <see cref="LocalLockService"/>.</summary>
public sealed class LocalConformanceTests : ConformanceSuite
{
    [Fact]
    public async Task History_OfARenewalThatIsAnsweredDuringTheRelease_ShowsNoOverlap()
    {
        var renewed = new TaskCompletionSource<RenewReply>();
        var released = new TaskCompletionSource<ReleaseReply>();
        var history = new CaseHistory(Subject);
        var recorder = new Recorder(history, Subject.Service);
        var service = recorder.Around(Interposed.Before(Subject.Service, (method, _) => method switch
        {
            nameof(ILockService.RenewAsync) => new ValueTask<RenewReply>(renewed.Task),
            nameof(ILockService.ReleaseAsync) => new ValueTask<ReleaseReply>(released.Task),
            _ => null,
        }));
        var lease = (await service.AcquireAsync(Key, Request())).Grant!.LeaseId;
        var renewing = service.RenewAsync(Key, lease, Ttl);
        var releasing = service.ReleaseAsync(Key, lease);

        renewed.SetResult(await Subject.Service.RenewAsync(Key, lease, Ttl));
        await renewing;
        var reply = await Subject.Service.ReleaseAsync(Key, lease);
        var next = await service.AcquireAsync(Key, Request());
        released.SetResult(reply);
        await releasing;

        Assert.NotNull(next.Grant);
        history.Check();
    }

    /// <inheritdoc/>
    protected override Task<ServiceUnderTest> StartAsync() => Task.FromResult<ServiceUnderTest>(new Local());

    private sealed class Local : ServiceUnderTest
    {
        private readonly SimClock _clock = new();

        public Local() => Service = Own(new LocalLockService(new() { Audit = Log }, _clock));

        public override ILockService Service { get; }

        public override TimeProvider Time => _clock;

        public override Task PassAsync(TimeSpan span)
        {
            _clock.Advance(span);
            return Task.CompletedTask;
        }
    }
}
