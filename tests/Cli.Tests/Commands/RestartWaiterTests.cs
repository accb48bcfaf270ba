using LockActors.Cli.Commands;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>When <c>lockctl wait</c> ends, and what it prints until then.</summary>
public sealed class RestartWaiterTests
{
    private readonly SimClock _clock = new();
    private readonly List<string> _said = [];
    private readonly List<double> _readAt = [];

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public async Task Wait_WhenSafeAtOnce_ReadsAgainASecondLater(int timeout)
    {
        Assert.Empty(await WaitAsync(timeout, [], []));

        Assert.Equal([0, 1], _readAt);
    }

    [Fact]
    public async Task Wait_WhenAReasonComesBack_BeginsAgain()
    {
        Assert.Empty(await WaitAsync(60, [], ["a:1 does not answer"], [], []));

        Assert.Equal([0, 1, 2, 3], _readAt);
    }

    [Fact]
    public async Task Wait_AtItsTimeout_ReturnsTheLastReasons()
    {
        Assert.Equal(["c"], await WaitAsync(2, ["a"], ["b"], ["c"]));
    }

    [Fact]
    public async Task Wait_JustBeforeItsTimeout_ReadsOnceMore()
    {
        Assert.Equal(["d"], await WaitAsync(2.001, ["a"], ["b"], ["c"], ["d"]));
    }

    [Fact]
    public async Task Wait_WhileAReasonApplies_PrintsItOnce()
    {
        await WaitAsync(60, ["a"], ["a", "b"], ["b"], [], []);

        Assert.Equal(["a", "b"], _said);
    }

    private async Task<IReadOnlyList<string>> WaitAsync(double timeout, params string[][] reads)
    {
        var begun = _clock.Now;
        var waiting = new RestartWaiter(ReadAsync, _said.Add, _clock).WaitAsync(TimeSpan.FromSeconds(timeout));
        await Poll.UntilAsync(
            () =>
            {
                _clock.AdvanceToNextTimer(within: RestartWaiter.Interval);
                return waiting.IsCompleted;
            },
            "the end",
            Started.Patience);
        return await waiting;

        Task<IReadOnlyList<string>> ReadAsync()
        {
            _readAt.Add((_clock.Now - begun).TotalSeconds);
            return Task.FromResult<IReadOnlyList<string>>(reads[_readAt.Count - 1]);
        }
    }
}
