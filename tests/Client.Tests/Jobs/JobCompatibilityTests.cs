namespace LockActors.Client.Tests.Jobs;

/// <summary>Jobs beside instances of earlier releases, and over clients that an application has wrapped.</summary>
public sealed class JobCompatibilityTests : JobTestBase
{
    /// <summary>Release 3357a895 takes the claim alone, and records no end.</summary>
    [Fact]
    public async Task Occurrence_ThatAnEarlierReleaseClaimed_RaisesNoAlarm()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync();
        await using var claim = await First.AcquireAsync("job@2026-01-01T02:00:00Z");

        Assert.Equal("elsewhere", await first.OutcomeAtAsync(Night));
        Assert.Equal("elsewhere", await second.OutcomeAtAsync(Night));

        Assert.Empty(first.Log.All.Concat(second.Log.All));
    }

    [Fact]
    public async Task Occurrence_OverAClientOfTheApplicationsOwn_RunsOnce()
    {
        await using var first = new JobInstance();
        await using var second = new JobInstance();
        await first.StartAsync(new Decorator(First), Night.AddHours(-1), "0 2 * * *", new());
        await second.StartAsync(new Decorator(Second), Night.AddHours(-1), "0 2 * * *", new());

        Assert.Equal("succeeded", await first.OutcomeAtAsync(Night));
        Assert.Equal("elsewhere", await second.OutcomeAtAsync(Night));
    }

    [Fact]
    public async Task Occurrence_ThatRan_IsRefusedToAnEarlierRelease()
    {
        await using var one = await StartAsync();

        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night));

        Assert.Null(await First.TryAcquireAsync("job@2026-01-01T02:00:00Z"));
    }

    private sealed class Decorator(ILockClient client) : ILockClient
    {
        public ValueTask<ILockHandle> AcquireAsync(
            LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>
            client.AcquireAsync(key, options, cancellationToken);

        public ValueTask<ILockHandle?> TryAcquireAsync(
            LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>
            client.TryAcquireAsync(key, options, cancellationToken);
    }
}
