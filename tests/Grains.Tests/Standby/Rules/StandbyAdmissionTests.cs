using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>When a silo may serve as a standby.</summary>
public sealed class StandbyAdmissionTests : IDisposable
{
    private readonly StandbyRig _rig = new();

    public void Dispose() => _rig.Dispose();

    [Fact]
    public void Serve_WithLeasesInMemory_IsRefused()
    {
        using var rig = new StandbyRig(isDurable: false);

        Assert.Throws<SiloUnavailableException>(rig.Admission.RequireServing);
    }

    [Fact]
    public void Serve_WhileASiloHasAnotherStore_IsRefused()
    {
        _rig.Admission.RequireServing();

        _rig.Get<StoreMismatches>().Add(_rig.First.Address, "another prefix");

        Assert.False(_rig.Admission.MayServe);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(LockGrainTypes.Lock, false)]
    [InlineData("application", true)]
    public void Serve_BesideASiloWithoutStandbys_NeedsItToHaveNoLocks(string? grainType, bool mayServe)
    {
        _rig.Second.GrainTypes = grainType is null ? null : [grainType];

        Assert.Equal(mayServe, _rig.Admission.MayServe);
    }

    [Theory]
    [InlineData(SiloStatus.ShuttingDown)]
    [InlineData(SiloStatus.Stopping)]
    public void Serve_BesideASiloOfRelease09_IsRefusedUntilItIsDead(SiloStatus leaving)
    {
        _rig.First.HasRouter = false;
        Assert.False(_rig.Admission.MayServe);

        // Orleans drops the manifest of a silo that is no longer active.
        (_rig.First.Status, _rig.First.GrainTypes) = (leaving, null);
        Assert.False(_rig.Admission.MayServe);

        _rig.First.Status = SiloStatus.Dead;
        Assert.True(_rig.Admission.MayServe);
    }

    [Fact]
    public void Serve_WhileOneOfTwoSilosOfRelease09Remains_IsRefused()
    {
        _rig.First.HasRouter = _rig.Second.HasRouter = false;
        Assert.False(_rig.Admission.MayServe);

        _rig.First.Status = SiloStatus.Dead;

        Assert.Equal($"silo {_rig.Second.Address.Endpoint} runs a release before 0.10", _rig.Admission.WhyNotReady);
    }

    [Fact]
    public async Task Standby_WhenASiloOfRelease09Joins_StopsGranting()
    {
        _rig.Compare(_rig.First);
        await _rig.SilenceAsync(_rig.First);
        var standby = _rig.Actors.Get("k").Activation!;
        Assert.True(standby.MayGrant);

        _rig.Second.HasRouter = false;

        Assert.False(standby.MayGrant);
    }

    [Fact]
    public async Task Serve_ForASilentSilo_NeedsProofThatItSharesTheStore()
    {
        await _rig.SilenceAsync(_rig.First);
        Assert.False(_rig.Admission.MayServe);

        _rig.Compare(_rig.First);

        Assert.True(_rig.Admission.MayServe);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Serve_ForTwoSilentSilos_NeedsProofForBoth(bool isFirstProven)
    {
        _rig.Compare(isFirstProven ? _rig.First : _rig.Second);
        await Task.WhenAll(_rig.SilenceAsync(_rig.First), _rig.SilenceAsync(_rig.Second));
        Assert.False(_rig.Admission.MayServe);

        _rig.Compare(isFirstProven ? _rig.Second : _rig.First);

        Assert.True(_rig.Admission.MayServe);
    }

    [Fact]
    public void Serve_WhileOneOfTwoSilosStillHasAnotherStore_IsRefused()
    {
        var mismatches = _rig.Get<StoreMismatches>();
        mismatches.Add(_rig.First.Address, "another prefix");
        mismatches.Add(_rig.Second.Address, "another prefix");

        mismatches.Remove(_rig.First.Address);
        Assert.False(_rig.Admission.MayServe);

        mismatches.Remove(_rig.Second.Address);
        Assert.True(_rig.Admission.MayServe);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Serve_AfterARejectedComparison_NeedsARouterThatComparesTheStores(bool hasRouter)
    {
        _rig.First.RejectsComparison = true;
        _rig.First.HasRouter = hasRouter;
        _rig.Compare(_rig.First);

        await _rig.SilenceAsync(_rig.First);

        Assert.Equal(hasRouter, _rig.Peers.SharesStoreWith(_rig.First.Address));
        Assert.Equal(hasRouter, _rig.Admission.MayServe);
    }

    [Fact]
    public void Readiness_NamesTheSiloWhoseStoreIsNotKnownYet()
    {
        _rig.Compare(_rig.First);
        Assert.Contains($"{_rig.Second.Address.Endpoint}", _rig.Admission.WhyNotReady, StringComparison.Ordinal);

        _rig.Compare(_rig.Second);

        Assert.Null(_rig.Admission.WhyNotReady);
    }

    [Fact]
    public async Task Silo_WithoutLockGrains_IsFoundSilentToo()
    {
        _rig.First.GrainTypes = ["application"];

        await _rig.SilenceAsync(_rig.First);

        Assert.True(_rig.Admission.MayServe);
    }

    [Fact]
    public async Task Refusal_OfAnotherSilo_CountsUntilItIsSilent()
    {
        _rig.First.OnPing = static () => Task.FromResult(false);
        await _rig.FindSilentAsync();
        Assert.Equal(_rig.First.Address, _rig.Peers.Refusing);

        await _rig.SilenceAsync(_rig.First);

        Assert.Null(_rig.Peers.Refusing);
    }

    [Theory]
    [InlineData(SiloStatus.Active, false)]
    [InlineData(SiloStatus.ShuttingDown, true)]
    [InlineData(SiloStatus.Stopping, true)]
    [InlineData(SiloStatus.Dead, false)]
    public void Silo_OnThisStore_IsWatchedDuringItsShutdown(SiloStatus status, bool isStopping)
    {
        _rig.Compare(_rig.First);

        _rig.First.Status = _rig.Second.Status = status;

        Assert.Equal(isStopping ? [_rig.First.Address] : [], _rig.Peers.Stopping);
        Assert.Equal(status == SiloStatus.Active ? 2 : 0, _rig.Peers.Active.Count());
    }

    [Fact]
    public async Task Silo_ThatHangsDuringItsShutdown_IsFoundSilent()
    {
        _rig.Compare(_rig.First);

        _rig.First.Status = SiloStatus.ShuttingDown;

        Assert.Empty(await _rig.FindSilentAsync());
        await _rig.SilenceAsync(_rig.First);
    }

    [Fact]
    public void Check_WhileOneIsRunning_IsShared()
    {
        _rig.Self.OnPing = _rig.First.OnPing = static () => new TaskCompletionSource<bool>().Task;

        Assert.Same(_rig.Peers.Health.CheckAsync(), _rig.Peers.Health.CheckAsync());
        Assert.Null(_rig.Peers.Refusing);
    }
}
