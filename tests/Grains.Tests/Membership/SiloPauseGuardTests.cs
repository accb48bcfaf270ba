using LockActors.Actors;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>A silo resumes after a process pause, and serves the calls that were sent to it meanwhile.</summary>
public sealed class SiloPauseGuardTests : IDisposable
{
    private static readonly SiloAddress Address = SiloAddress.FromParsableString("127.0.0.1:1@1");
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(20);

    private readonly SimClock _clock = new();
    private readonly TaskCompletionSource<MembershipTableData> _read = new();
    private readonly SharedLeaseStore _store;
    private readonly ServiceProvider _provider;
    private readonly LockGrainServices _silo;

    public SiloPauseGuardTests()
    {
        var (table, details) = (Substitute.For<IMembershipTable>(), Substitute.For<ILocalSiloDetails>());
        table.ReadRowAsync(Address).Returns(_read.Task);
        details.SiloAddress.Returns(Address);
        var builder = Substitute.For<ISiloBuilder>();
        builder.Services.Returns(new ServiceCollection());
        _provider = builder.AddLockGrains().DisableStandbys().Services.AddSingleton(table).AddSingleton(details)
            .AddLogging().AddSingleton(Substitute.For<ISiloStatusOracle>())
            .AddKeyedSingleton<TimeProvider>(TimeProviderNames.Membership, _clock).BuildServiceProvider();
        _store = new SharedLeaseStore(_clock);
        _silo = SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, _store, _provider);
    }

    private LockActor Actor => _silo.Table.Get("key");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Acquire_AtASiloThatWasDeclaredDeadMeanwhile_LeavesTheLockFree(bool isTimerFirst)
    {
        _clock.Pause(Pause);
        if (isTimerFirst)
        {
            _clock.FireDue();
        }

        var late = TryAsync();
        ListAs(SiloStatus.Dead);

        Assert.Equal(LockOutcome.Unavailable, (await late).Outcome);
        Assert.Null((await _store.LoadAsync("key")).Lease);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task FurtherHolder_AtASiloThatWasDeclaredDeadMeanwhile_IsNotStored(LockMode mode)
    {
        var request = new LockRequest
        {
            Id = RequestId.New(),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 2 : 0,
            ReentrancyScope = mode == LockMode.Exclusive ? Some.Scope("a") : default,
            Ttl = 3 * Pause,
        };
        Assert.True((await Actor.AcquireAsync(request).Soon()).IsGranted);
        _clock.Pause(Pause);
        var stored = (await _store.LoadAsync("key")).Lease;

        var late = Actor.AcquireAsync(request with { Id = RequestId.New() }).Soon();
        ListAs(SiloStatus.Dead);

        Assert.Equal(LockOutcome.Unavailable, (await late).Outcome);
        Assert.Equal(stored, (await _store.LoadAsync("key")).Lease);
    }

    /// <summary>The release is written together with the re-entry, so the store never gets it from this silo.</summary>
    [Theory]
    [InlineData(SiloStatus.Dead, ReleaseOutcome.Unavailable)]
    [InlineData(SiloStatus.Active, ReleaseOutcome.Released)]
    public async Task Release_BehindALateReentry_SucceedsOnlyAtAMember(SiloStatus status, ReleaseOutcome expected)
    {
        var request = new LockRequest { Id = RequestId.New(), ReentrancyScope = Some.Scope("a"), Ttl = 3 * Pause };
        var grant = (await Actor.AcquireAsync(request).Soon()).Grant!;
        _clock.Pause(Pause);

        var late = Actor.AcquireAsync(request with { Id = RequestId.New() }).Soon();
        var releasing = Actor.ReleaseAsync(grant.LeaseId, request.Id).Soon();
        ListAs(status);

        await late;
        Assert.Equal(expected, (await releasing).Outcome);
    }

    [Fact]
    public async Task Ping_OfASiloThatWasDeclaredDeadMeanwhile_CountsAsSilence()
    {
        using var service = new Service(Substitute.For<IGrainContext>(), _silo);
        _clock.Pause(Pause);

        var ping = service.PingAsync(wasSilent: true);
        ListAs(SiloStatus.Dead);

        Assert.True(GrainCallErrors.IsSilence(await Assert.ThrowsAsync<SiloUnavailableException>(() => ping)));
    }

    [Fact]
    public async Task Acquire_AtASiloThatIsStillAMember_IsGranted()
    {
        _clock.Pause(Pause);
        var late = TryAsync();
        ListAs(SiloStatus.Active);

        Assert.True((await late).IsGranted);
    }

    [Fact]
    public async Task Acquire_WhileTheMembershipTableHangs_IsGrantedAfterTwoSeconds()
    {
        _clock.Pause(Pause);
        var late = TryAsync();
        _clock.Advance(2);

        Assert.True((await late).IsGranted);
    }

    [Fact]
    public async Task Acquire_WithoutAPause_DoesNotWaitForTheMembershipTable()
    {
        _clock.Advance(Pause);

        Assert.True((await TryAsync()).IsGranted);
    }

    [Fact]
    public async Task Renew_AfterAPause_DoesNotWaitForTheMembershipTable()
    {
        var grant = (await TryAsync()).Grant!;
        _clock.Pause(Pause);

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(grant.LeaseId, grant.Ttl).Soon()).Outcome);
    }

    [Fact]
    public void Silo_IsResumingForTwoSecondsAfterAPause()
    {
        var guard = _provider.GetRequiredService<SiloPauseGuard>();
        Assert.False(guard.IsResuming());

        _clock.Pause(Pause);
        Assert.True(guard.IsResuming());
        _clock.Advance(1.9);
        Assert.True(guard.IsResuming());
        _clock.Advance(0.2);
        Assert.False(guard.IsResuming());
    }

    public void Dispose()
    {
        _silo.Dispose();
        _provider.Dispose();
    }

    private Task<AcquireReply> TryAsync() =>
        Actor.AcquireAsync(new() { Id = RequestId.New(), Ttl = 3 * Pause, Wait = TimeSpan.Zero }).Soon();

    private void ListAs(SiloStatus status) => _read.SetResult(
        new(Tuple.Create(new MembershipEntry { SiloAddress = Address, Status = status }, "tag"), new(1, "tag")));

    private sealed class Service(IGrainContext context, LockGrainServices silo)
        : SiloStandbyGrain(context, silo, actors: null!, peers: null!, relay: null!, store: null!);
}
