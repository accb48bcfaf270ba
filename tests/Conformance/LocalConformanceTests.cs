using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The suite on <see cref="LocalLockService"/>.</summary>
public sealed class LocalConformanceTests : ConformanceSuite
{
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
