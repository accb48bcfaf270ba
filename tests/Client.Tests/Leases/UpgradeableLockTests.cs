using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Readers that become the writer while their service changes.</summary>
public sealed class UpgradeableLockTests : IDisposable
{
    private static readonly AcquireReply Refused = new(
        LockOutcome.Rejected, Violation: new("raises", "raises must be an upgradeable lease that is held."));

    private readonly SimClock _clock = new();
    private readonly ScriptedLockService _service;
    private readonly LockClient _client;

    public UpgradeableLockTests()
    {
        _service = new(_clock);
        _client = new LockClient(_service, time: _clock);
    }

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Writer_WhoseLeaseIsRenewedAsAReadLock_KeepsItOnlyIfTheRenewalCameFirst(bool cameFirst)
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        var beforeUpgrade = _clock.Monotonic();
        Assert.True(await raises.TryUpgradeAsync().AsTask().Soon());
        _clock.Advance(TimeSpan.FromSeconds(1));
        var sent = cameFirst ? beforeUpgrade : _clock.Monotonic();
        var reply = new RenewReply(RenewOutcome.Renewed, TimeSpan.FromSeconds(30), sent) { IsUpgradeable = true };
        _service.OnRenew = _ => new(reply);

        await Record.ExceptionAsync(async () => await raises.RenewAsync());

        Assert.Equal(cameFirst, raises.IsHeld);
    }

    [Fact]
    public async Task Resume_OfAWriterWhoseLeaseIsRenewedAsAReadLock_ReleasesThatLock()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        Assert.True(await raises.TryUpgradeAsync().AsTask().Soon());
        var saved = await raises.DetachAsync();
        _service.OnRenew = ttl => new(_service.Renewed(ttl) with { IsUpgradeable = true });

        Assert.Null(await _client.TryResumeAsync(saved));

        Assert.Single(_service.Releases);
    }

    /// <summary>A program of release 0.10 may compare the reply for an upgradeable lock with one that it has built.
    /// </summary>
    [Fact]
    public void Renewal_OfAReadLock_EqualsAReplyWithTheSamePublicValues()
    {
        var built = _service.Renewed(TimeSpan.FromSeconds(30));
        var received = built with { IsUpgradeable = true };

        Assert.Equal((built, built.GetHashCode()), (received, received.GetHashCode()));
        Assert.NotEqual(built, received with { ValidFor = TimeSpan.FromSeconds(29) });
    }

    /// <summary>A service that took over knows a reader from its first renewal on.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Upgrade_ThatItsServiceDoesNotKnow_RenewsAndAsksAgain(bool isEnded)
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        AnswerUntilRenewed(isEnded ? new(LockOutcome.Ended, Reason: EndReason.Dropped) : Refused);

        Assert.True(await raises.TryUpgradeAsync(TimeSpan.FromMinutes(1)).AsTask().Soon());

        Assert.Single(_service.Renewals);
        Assert.Equal(LockMode.Exclusive, raises.Mode);
    }

    /// <summary>A request ends if its offer was not accepted in time, which does not show that others read.</summary>
    [Fact]
    public async Task Upgrade_WithoutAWait_WhoseRequestHasEnded_AsksAgain()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        AnswerUntilRenewed(new(LockOutcome.Ended, Reason: EndReason.Dropped));

        Assert.True(await raises.TryUpgradeAsync(TimeSpan.Zero).AsTask().Soon());
    }

    [Fact]
    public async Task Upgrade_WithoutAWait_WhoseRequestEndsTwice_IsUnavailableAndKeepsTheReadLock()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        _service.OnAcquire = static (_, _) => new(new AcquireReply(LockOutcome.Ended, Reason: EndReason.Dropped));

        await Assert.ThrowsAsync<LockUnavailableException>(() => raises.TryUpgradeAsync(TimeSpan.Zero).AsTask().Soon());

        Assert.Equal(3, _service.Acquires.Count);
        Assert.True(raises.IsHeld);
    }

    [Fact]
    public async Task Upgrade_RefusedAfterARenewal_Throws()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        _service.OnAcquire = static (_, _) => new(Refused);

        var error = await Assert.ThrowsAsync<LockRejectedException>(() => raises.TryUpgradeAsync().AsTask().Soon());

        Assert.Equal("raises", error.Violation?.Field);
        Assert.True(raises.IsHeld);
    }

    [Fact]
    public async Task Upgrade_AfterAFrozenProcess_ThrowsWithoutAsking()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        _clock.Pause(TimeSpan.FromMinutes(1));

        await Assert.ThrowsAsync<LockLostException>(() => raises.TryUpgradeAsync().AsTask().Soon());

        Assert.Single(_service.Acquires);
    }

    [Fact]
    public async Task Upgrade_ThatIsRefusedAfterTheLeaseHasExpired_ReportsTheLoss()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        _service.OnAcquire = (_, _) =>
        {
            _clock.Pause(TimeSpan.FromMinutes(1));
            return new(new AcquireReply(LockOutcome.Busy));
        };

        await Assert.ThrowsAsync<LockLostException>(() => raises.TryUpgradeAsync(TimeSpan.Zero).AsTask().Soon());
    }

    /// <summary>False would say that the read lock is still held.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Upgrade_ThatIsGrantedAfterTheHandleHasEnded_ReportsTheLoss(bool isReleased)
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        var answer = new TaskCompletionSource<AcquireReply>();
        _service.OnAcquire = (_, _) => new(answer.Task);
        var upgrading = raises.TryUpgradeAsync(TimeSpan.Zero).AsTask();
        if (isReleased)
        {
            await raises.ReleaseAsync();
        }
        else
        {
            _clock.Pause(TimeSpan.FromMinutes(1));
            Assert.False(raises.IsHeld);
        }

        answer.SetResult(_service.Granted(_service.Acquires[^1]));

        await Assert.ThrowsAsync<LockLostException>(() => upgrading.Soon());
    }

    [Fact]
    public async Task Upgrade_ThatIsGranted_RenewsTheLease()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });
        var whole = raises.ValidFor;
        _clock.Advance(5);

        Assert.True(await raises.TryUpgradeAsync().AsTask().Soon());

        Assert.Equal(whole, raises.ValidFor);
    }

    [Fact]
    public async Task Upgrade_WithANegativeWait_IsRejected()
    {
        await using var raises = await _client.AcquireAsync(Some.Key, new() { Mode = LockMode.Upgradeable });

        await Assert.ThrowsAsync<LockRejectedException>(
            () => raises.TryUpgradeAsync(TimeSpan.FromSeconds(-5)).AsTask().Soon());

        Assert.Single(_service.Acquires);
    }

    private void AnswerUntilRenewed(AcquireReply answer) => _service.OnAcquire =
        (request, _) => new(_service.Renewals.Count > 0 ? _service.Granted(request) : answer);
}
