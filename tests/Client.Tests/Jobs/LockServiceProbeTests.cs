using LockActors.Jobs;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Jobs;

public sealed class LockServiceProbeTests : LocalTestBase
{
    private Exception? _error;

    [Fact]
    public async Task Outage_IsSharedForASecond_AndThenCheckedAgain()
    {
        var probe = NewProbe();
        _error = new LockUnavailableException(default, "Redis is down");
        Assert.NotNull(await probe.FindOutageAsync());
        _error = null;

        Clock.Advance(0.5);
        Assert.NotNull(await probe.FindOutageAsync());

        Clock.Advance(0.5);
        Assert.Null(await probe.FindOutageAsync());
    }

    [Fact]
    public async Task Rejection_IsNoOutage()
    {
        _error = new LockRejectedException(default, new LimitViolation("key", "is outside the API key's prefixes"));

        Assert.Null(await NewProbe().FindOutageAsync());
    }

    private LockServiceProbe NewProbe() =>
        new(Interposed.Before(Service, (_, _) => _error is null ? null : throw _error), Clock);
}
