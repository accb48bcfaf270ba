using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.ExceptionExtensions;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>Many renewals in one message.</summary>
public sealed class RenewalGrainTests
{
    private static readonly RenewResult Renewed = new()
    {
        Outcome = RenewOutcome.Renewed,
        ValidFor = TimeSpan.FromSeconds(12),
    };

    private readonly SimClock _clock = new();
    private readonly IGrainRuntime _runtime = Substitute.For<IGrainRuntime>();
    private readonly LockGrainServices _services;
    private readonly LockRenewalGrain _grain;

    public RenewalGrainTests()
    {
        _services = SiloServices.Create(_runtime, _clock);
        _grain = new LockRenewalGrain(Substitute.For<IGrainContext>(), _services);
    }

    [Fact]
    public async Task RenewMany_OfALockOfThisSilo_SendsItNoMessage()
    {
        var byMessage = new RenewResult { Outcome = RenewOutcome.Unavailable };
        Answer("here", Task.FromResult(byMessage));
        var grain = CreateHere();
        await grain.OnActivateAsync(default);
        var taken = await grain.AcquireAsync(new() { RequestId = Guid.NewGuid(), Ttl = TimeSpan.FromHours(1) });
        var call = Call("here", 3600) with { LeaseId = taken.Grant!.LeaseId };

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(call));
        Assert.Equal(RenewOutcome.Lost, await RenewAsync(call with { LeaseId = Guid.NewGuid() }));
        Assert.Equal(byMessage.Outcome, await RenewAsync(call with { Ttl = TimeSpan.FromDays(2) }));

        await grain.ReleaseAsync(call.LeaseId, null);
        _clock.Advance(60);
        Assert.Equal(byMessage.Outcome, await RenewAsync(call));
    }

    /// <summary>It is never told to go, and the next one of its key may be there already.</summary>
    [Fact]
    public async Task Activation_ThatTheRuntimeGaveUp_RenewsNothing()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => CreateHere().OnActivateAsync(new CancellationToken(canceled: true)));

        Assert.Null(_services.Table.Find("here"));
    }

    [Fact]
    public async Task RenewMany_WhenALockIsSilentAndOneFails_AnswersAllOtherLocksInTime()
    {
        Answer("a", Task.FromResult(Renewed));
        Answer("silent", new TaskCompletionSource<RenewResult>().Task);
        Answer("broken", Task.FromException<RenewResult>(new OrleansException("the silo is gone")));
        Answer("z", Task.FromResult(Renewed));

        var answers = _grain.RenewManyAsync([Call("a", 60), Call("silent", 12), Call("broken", 60), Call("z", 60)])
            .AsTask();
        await Poll.UntilAsync(() => _clock.ArmedTimers == 1, "the wait", TimeSpan.FromSeconds(20));
        _clock.Advance(0.9);
        Assert.False(answers.IsCompleted);
        _clock.Advance(0.2);

        Assert.Equal(
            [RenewOutcome.Renewed, RenewOutcome.Unavailable, RenewOutcome.Unavailable, RenewOutcome.Renewed],
            (await answers.Soon()).Select(answer => answer.Outcome));
        Assert.Equal("OrleansException: the silo is gone", (await answers)[2].Message);
    }

    [Fact]
    public async Task RenewMany_WhereNoSiloKnowsIt_RenewsOneByOneForAMinute()
    {
        Answer("a", Task.FromResult(Renewed));
        Answer("b", Task.FromResult(Renewed with { Outcome = RenewOutcome.Lost }));
        _runtime.GrainFactory.GetGrain<ILockRenewalGrain>(Arg.Any<long>())
            .Throws(new ArgumentException("Could not find an implementation for the interface."));
        using var service = new OrleansLockService(_runtime.GrainFactory, time: _clock);
        var together = service.MaxRenewals;
        var ttl = TimeSpan.FromSeconds(12);

        var replies = await service.RenewManyAsync(
            [new("a", LeaseId.New(), ttl), new("b", LeaseId.New(), ttl)]);

        Assert.Equal([RenewOutcome.Renewed, RenewOutcome.Lost], replies.Select(reply => reply.Outcome));
        Assert.Equal(1, service.MaxRenewals);
        _clock.Advance(61);
        Assert.Equal((true, together), (together > 1, service.MaxRenewals));
    }

    [Fact]
    public async Task RenewMany_OneByOneWhileALockIsSilent_AnswersTheOtherLockInTime()
    {
        Answer("a", Task.FromResult(Renewed));
        Answer("silent", new TaskCompletionSource<RenewResult>().Task);
        _runtime.GrainFactory.GetGrain<ILockRenewalGrain>(Arg.Any<long>()).Throws(new UnauthorizedAccessException());
        using var service = new OrleansLockService(_runtime.GrainFactory, time: _clock);
        var ttl = TimeSpan.FromSeconds(12);

        var replies = service.RenewManyAsync([new("a", LeaseId.New(), ttl), new("silent", LeaseId.New(), ttl)]).Soon();
        _clock.Advance(1);

        Assert.Equal([RenewOutcome.Renewed, RenewOutcome.Unavailable], (await replies).Select(reply => reply.Outcome));
    }

    /// <summary>Release 0.6 sends a batch in the request context of its first holder that has one.</summary>
    [Fact]
    public async Task RenewMany_OfRelease06_GivesEachLockOnlyItsHoldersEntriesAndThoseOfFilters()
    {
        var seen = new ConcurrentDictionary<string, string>();
        foreach (var key in new[] { "plain", "ann", "bob" })
        {
            var grain = Substitute.For<ILockGrain>();
            grain.ReturnsForAll(_ =>
            {
                seen[key] = string.Join(' ', RequestContext.Entries.Select(static entry => $"{entry.Value}").Order());
                return new ValueTask<RenewResult>(Renewed);
            });
            _runtime.GrainFactory.GetGrain<ILockGrain>(key).Returns(grain);
        }

        Dictionary<string, object> sender = new() { ["tenant"] = "ann", ["role"] = "admin" };
        ContextEntries.Add(sender);
        RequestContext.Set("added", "filter");

        await _grain.RenewManyAsync(
        [
            Call("plain", 60),
            Call("ann", 60) with { Context = sender },
            Call("bob", 60) with { Context = new() { ["tenant"] = "bob" } },
        ]);

        Assert.Equal(("filter", "admin ann filter", "bob filter"), (seen["plain"], seen["ann"], seen["bob"]));
    }

    private LockGrain CreateHere()
    {
        var context = Substitute.For<IGrainContext>();
        context.GrainId.Returns(GrainId.Create("lock", "here"));
        return new LockGrain(context, _services);
    }

    private async Task<RenewOutcome> RenewAsync(RenewCall call) =>
        Assert.Single(await _grain.RenewManyAsync([call])).Outcome;

    private static RenewCall Call(string key, double ttl) =>
        new() { Key = key, LeaseId = Guid.NewGuid(), Ttl = TimeSpan.FromSeconds(ttl) };

    private void Answer(string key, Task<RenewResult> answer)
    {
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(_ => new ValueTask<RenewResult>(answer));
        _runtime.GrainFactory.GetGrain<ILockGrain>(key).Returns(grain);
    }
}
