using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using static LockActors.Grains.Tests.FakeRoutes;

namespace LockActors.Grains.Tests;

/// <summary>A router whose calls and surveys wait until the test answers them. Its clock advances only to the short
/// pauses before them, so a late thread times nothing out.</summary>
internal sealed class RouterRig
{
    public const string Key = "k";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Covers the time for which a detour collects keys.</summary>
    private static readonly TimeSpan Instant = TimeSpan.FromMilliseconds(2);

    private readonly ConcurrentQueue<Sent> _sent = new();
    private readonly ConcurrentQueue<TaskCompletionSource<ClusterSurvey>> _surveys = new();

    public RouterRig()
    {
        Routes.OnSurvey = () =>
        {
            var survey = new TaskCompletionSource<ClusterSurvey>();
            _surveys.Enqueue(survey);
            return survey.Task;
        };
        var start = Clock.Now;
        Router = new(Routes, Clock, new(Clock, () => new(IsCompiling ? Clock.Now - start : default, default)), Log);
    }

    /// <summary>The grain that a call reaches without a detour.</summary>
    public static Target Grain { get; } = new(default, Key, null);

    public SimClock Clock { get; } = new();

    public FakeRoutes Routes { get; } = new();

    public LogLines Log { get; } = new(LogLevel.Information);

    public LockRouter Router { get; }

    public bool IsCompiling { get; set; }

    /// <summary>The calls that were repeated elsewhere.</summary>
    public ConcurrentQueue<Task<object>> Repeated { get; } = new();

    /// <summary>How many sent calls the test has not taken yet.</summary>
    public int Unread => _sent.Count;

    public bool IsSurveying => !_surveys.IsEmpty;

    public static Target StandbyOn(int silo) => new(LockGrainTypes.StandbyType, Key, Silos[silo]);

    /// <summary>Gives the router's threads the chance to do what a test then asserts that they have not done.</summary>
    public static async Task YieldAsync()
    {
        for (var turn = 0; turn < 20; turn++)
        {
            await BackgroundWork.YieldAsync().ConfigureAwait(false);
        }
    }

    public Task<object> CallAsync(bool mayRunTwice = true, bool avoidsShedding = true) =>
        Router.CallAsync(Grain, Key, new LockCall<Target, int, object>(Send, 0)
        {
            MayRunTwice = mayRunTwice,
            AvoidsShedding = avoidsShedding,
            OnRetriedElsewhere = (_, late) => Repeated.Enqueue(late),
        }).AsTask();

    /// <summary>Makes a call, and waits until it is overdue and has started a survey.</summary>
    public async Task<(Task<object> Result, Sent Sent)> CallUntilOverdueAsync(bool mayRunTwice = true)
    {
        var call = (CallAsync(mayRunTwice), await NextSentAsync());
        await UntilSurveyingAsync();
        return call;
    }

    /// <param name="afterOverdue">Whether an earlier call must become overdue first.</param>
    public async Task<Sent> NextSentAsync(bool afterOverdue = false)
    {
        Sent? next = null;
        await UntilAsync(() => _sent.TryDequeue(out next), afterOverdue ? LockRequest.OverdueAfter : Instant);
        return next!;
    }

    public Task UntilSurveyingAsync() => UntilAsync(() => IsSurveying, SilenceSurvey.ShortestInterval);

    /// <summary>Waits for a survey that the router starts itself, and lets it end.</summary>
    public async Task AnswerSurveyAsync(ClusterSurvey found)
    {
        await UntilSurveyingAsync();
        Assert.True(_surveys.TryDequeue(out var survey));
        var ended = Router.SurveyAsync();
        survey.SetResult(found);
        await ended.Soon();
        await YieldAsync();
    }

    public Task SurveyAsync(ClusterSurvey found)
    {
        _ = Router.SurveyAsync();
        return AnswerSurveyAsync(found);
    }

    public async Task AssertNoSurveyAsync()
    {
        await YieldAsync();
        Clock.Advance(SilenceSurvey.ShortestInterval);
        await YieldAsync();
        Assert.False(IsSurveying);
    }

    /// <summary>Waits for a condition, and skips each pause that is no longer than the given one.</summary>
    public Task UntilAsync(Func<bool> condition, TimeSpan longestPause) => Poll.UntilAsync(
        async () =>
        {
            for (var turn = 0; turn < 3; turn++)
            {
                await YieldAsync();
                if (condition())
                {
                    return true;
                }

                Clock.AdvanceToNextTimer(longestPause);
            }

            return false;
        },
        "the router's next step",
        Patience);

    private ValueTask<object> Send(Target target, int state)
    {
        var sent = new Sent(target, new());
        _sent.Enqueue(sent);
        return new(sent.Answer.Task);
    }

    public sealed record Sent(Target Target, TaskCompletionSource<object> Answer);
}
