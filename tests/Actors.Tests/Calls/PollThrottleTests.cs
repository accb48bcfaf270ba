using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class PollThrottleTests
{
    private const int Batch = PollThrottle.BatchSize;

    private readonly SimClock _clock = new();
    private readonly PollThrottle _throttle;
    private readonly PollThrottle.Ticket[] _tickets;
    private readonly Task<string?>[] _polls;
    private int _exited;

    public PollThrottleTests()
    {
        _throttle = new(_clock);
        _tickets = [.. Enumerable.Range(0, 3 * Batch).Select(static _ => new PollThrottle.Ticket())];
        _polls = [.. _tickets.Select(ticket => _throttle.EnterAsync(ticket).AsTask())];
    }

    private int Started => _polls.Count(static poll => poll.IsCompleted);

    [Fact]
    public async Task Polls_BeyondOneBatch_StartInOrderAfterAPause()
    {
        Exit(Batch, failure: null);
        Assert.Equal(Batch, Started);

        _clock.Advance(1);

        Assert.All(await Task.WhenAll(_polls[..(2 * Batch)]).Soon(), Assert.Null);
        Assert.Equal(2 * Batch, Started);
    }

    [Fact]
    public async Task Expedite_OfAQueuedPoll_StartsItAtOnce()
    {
        _throttle.Expedite(_tickets[^1]);

        Assert.Null(await _polls[^1].Soon());
        Assert.Equal(Batch + 1, Started);
    }

    [Fact]
    public async Task ExpeditedPoll_ThatIsStillInFlight_DoesNotDelayTheNextBatch()
    {
        _throttle.Expedite(_tickets[^1]);
        Exit(Batch, failure: null);

        _clock.Advance(1);

        Assert.Null(await _polls[Batch].Soon());
    }

    [Fact]
    public void Expedite_OfAKeyWithoutAQueuedPoll_LetsOnePollSkipTheQueue()
    {
        var ticket = new PollThrottle.Ticket();

        _throttle.Expedite(ticket);

        Assert.True(_throttle.EnterAsync(ticket).AsTask().IsCompleted);
        _throttle.Exit(ticket, failure: null);
        Assert.False(_throttle.EnterAsync(ticket).AsTask().IsCompleted);
    }

    [Fact]
    public async Task Batch_ThatFailsEntirely_FailsTheQueuedPolls()
    {
        Exit(Batch, "down");

        Assert.All(await Task.WhenAll(_polls[Batch..]).Soon(), static failure => Assert.Equal("down", failure));
    }

    [Fact]
    public async Task Batch_ThatFailsInPart_LeavesTheQueuedPolls()
    {
        Exit(1, failure: null);
        Exit(Batch - 1, "forbidden");

        _clock.Advance(1);

        Assert.Null(await _polls[Batch].Soon());
    }

    private void Exit(int polls, string? failure)
    {
        for (var i = 0; i < polls; i++)
        {
            _throttle.Exit(_tickets[_exited++], failure);
        }
    }
}
