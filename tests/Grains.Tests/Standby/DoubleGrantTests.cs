using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>A grain and its standby both grant one request. Only the lease that the caller gets may stay.</summary>
public sealed class DoubleGrantTests : IDisposable
{
    private readonly LockRequest _request = PausingCluster.Request(LockMode.Shared);
    private readonly TaskCompletionSource<RenewResult> _confirmation = new();
    private readonly ConcurrentQueue<Guid> _released = new();
    private readonly ILockGrain _grain = Substitute.For<ILockGrain>();
    private readonly OrleansLockService _service;
    private readonly OrleansTransport _transport;
    private readonly OrleansAcquire _acquire;
    private readonly GrantNotice _pushed;
    private readonly GrantNotice _other;
    private AcquireResult _pollAnswer = new() { Outcome = LockOutcome.Queued };

    public DoubleGrantTests()
    {
        var (clock, grains) = (new SimClock(), Substitute.For<IGrainFactory>());
        grains.ReturnsForAll(_grain);
        _grain.ReturnsForAll(call => new ValueTask<AcquireResult>(OnAcquire(call.Arg<AcquireCall>())));
        _grain.ReturnsForAll(_ => new ValueTask<RenewResult>(_confirmation.Task));
        _grain.ReturnsForAll(call =>
        {
            _released.Enqueue(call.ArgAt<Guid>(0));
            return new ValueTask<ReleaseResult>(new ReleaseResult { Outcome = ReleaseOutcome.Released });
        });
        _service = new(grains, time: clock);
        _transport = new(grains, new(), clock);
        _acquire = new(_service, _transport, "k", _request, clock);
        (_pushed, _other) = (NewGrant(), NewGrant());
    }

    public void Dispose()
    {
        _service.Dispose();
        _transport.Dispose();
    }

    [Fact]
    public async Task SecondPush_DuringTheConfirmationOfTheFirst_IsReleased()
    {
        var acquiring = _acquire.RunAsync(CancellationToken.None);

        _acquire.Grant(_other);
        Confirm(RenewOutcome.Renewed);

        Assert.Equal(_pushed.LeaseId, (await acquiring).Grant!.LeaseId.ToBits());
        Assert.Equal([_other.LeaseId], ReleasedAfterLateAnswers());
    }

    [Fact]
    public async Task Push_BesideAPollWithAnotherLease_IsReleased()
    {
        _pollAnswer = Granted(_other);
        Confirm(RenewOutcome.Renewed);

        var reply = await _acquire.RunAsync(CancellationToken.None);

        Assert.Equal(_other.LeaseId, reply.Grant!.LeaseId.ToBits());
        Assert.Equal([_pushed.LeaseId], ReleasedAfterLateAnswers());
    }

    [Fact]
    public async Task Push_WhoseConfirmationIsRefused_IsReleased()
    {
        Confirm(RenewOutcome.Lost);

        var reply = await _acquire.RunAsync(CancellationToken.None);

        // The refused confirmation and the late answer each release the pushed share.
        Assert.Equal(LockOutcome.Ended, reply.Outcome);
        Assert.Equal([_pushed.LeaseId, _other.LeaseId], ReleasedAfterLateAnswers().Distinct());
    }

    /// <summary>The cancellation may reach a standby before the grain runs the call.</summary>
    [Fact]
    public async Task Grant_ThatArrivesAfterItsCallWasCancelled_IsReleased()
    {
        var answer = new TaskCompletionSource<AcquireResult>();
        _grain.ReturnsForAll(_ => new ValueTask<AcquireResult>(answer.Task));
        using var cancellation = new CancellationTokenSource();
        var acquiring = _acquire.RunAsync(cancellation.Token).AsTask();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquiring.Soon());

        answer.SetResult(Granted(_other with { Confirmed = true }));

        await Poll.UntilAsync(() => _released.Contains(_other.LeaseId), "the release", TimeSpan.FromSeconds(30));
    }

    private static AcquireResult Granted(GrantNotice grant) => new() { Outcome = LockOutcome.Granted, Grant = grant };

    /// <summary>Queues the request, and pushes a grant just before it answers the first poll.</summary>
    private AcquireResult OnAcquire(AcquireCall call)
    {
        if (call.Observer is null)
        {
            return new() { Outcome = LockOutcome.Queued };
        }

        _acquire.Grant(_pushed);
        return _pollAnswer;
    }

    private void Confirm(RenewOutcome outcome) =>
        _confirmation.SetResult(new() { Outcome = outcome, ValidFor = _request.Ttl });

    private Guid[] ReleasedAfterLateAnswers()
    {
        // The first late answer is only handled after a turn of the thread pool, and each further one at once.
        _acquire.OnRetriedElsewhere(Task.FromResult(new AcquireResult { Outcome = LockOutcome.Ended }));
        _acquire.OnRetriedElsewhere(Task.FromResult(Granted(_pushed)));
        _acquire.OnRetriedElsewhere(Task.FromResult(Granted(_other)));
        return [.. _released];
    }

    private GrantNotice NewGrant() => new()
    {
        RequestId = _request.Id.Value,
        Key = "k",
        LeaseId = Guid.NewGuid(),
        Token = 7,
        Ttl = _request.Ttl,
        ValidFor = LockLimits.Default.ConfirmWindow,
        Confirmed = false,
    };
}
