using LockActors.TestKit.Histories;

namespace LockActors.Simulation;

/// <summary>Each rule has histories that break it alone, and next to each one that keeps it.</summary>
public sealed class HistoryCheckerTests
{
    private static readonly Promises Strict = new()
    {
        LongestOvertime = At(50),
        LongestIdle = static (_, _) => At(10),
    };

    private static readonly Promises Justified = new()
    {
        Refusals = new() { Faults = [new(At(100), At(110))], LongestHandoff = At(2) },
    };

    private static readonly Promises Healthy = new() { Health = new([], Until: At(100)) };

    private static readonly Call Writer = Hold(Verb.Exclusive, 1, 5, token: 10);
    private static readonly Call Reader = Writer with { Verb = Verb.Shared };
    private static readonly Call Permit = Writer with { Verb = Verb.Semaphore };
    private static readonly Call Beside = Hold(Verb.Exclusive, 4, 8, token: 20);
    private static readonly Call Next = Hold(Verb.Exclusive, 5, 8, token: 20);
    private static readonly Call Revoke = Hold(Verb.Revoke, 2, 3, token: null);
    private static readonly Call Free = Hold(Verb.Get, 2, 0, token: null) with { Answer = Answer.No };
    private static readonly Call Lost = Writer with { Failure = "lost" };
    private static readonly Call Released = Writer with { Freed = At(6) };
    private static readonly Call Cached = Released with { CachedUntil = At(20) };
    private static readonly Call Upgradeable = Writer with { Verb = Verb.Upgradeable };
    private static readonly Call Upgrade = Refused(Verb.Exclusive, 2) with { MayPass = true };
    private static readonly Call Cancelled = Refused(Verb.Exclusive, 1) with { Answer = Answer.Unknown, Freed = At(2) };
    private static readonly Call Waited = Refused(Verb.Exclusive, 2) with { Wait = At(1) };
    private static readonly Call Revoked = Hold(Verb.Revoke, 2, 3, token: 10);

    private static readonly (Rule Rule, Call[] Others, Call Breaks, Call Keeps)[] Cases =
    [
        (Rule.Exclusion, [Writer], Beside, Next),
        (Rule.Exclusion, [Writer], Beside with { Token = null }, Beside with { Key = "other" }),
        (Rule.Exclusion, [Reader, Hold(Verb.Shared, 2, 3, 10)], Beside, Beside with { Answer = Answer.Unknown }),
        (Rule.Exclusion, [Permit], Beside with { Verb = Verb.Shared }, Beside with { Verb = Verb.Semaphore }),
        (Rule.Exclusion, [Writer, Beside], Revoke with { Answer = Answer.No }, Revoke),
        (Rule.Exclusion, [Beside, Next with { Token = 30 }], Revoke, Revoke with { Answer = Answer.Unknown }),
        (Rule.OneUpgradeable, [Hold(Verb.Upgradeable, 2, 3, 10)], Reader with { Verb = Verb.Upgradeable }, Reader),
        (Rule.Permits, [Hold(Verb.Semaphore, 2, 3, 11)], Permit with { Permits = 2 }, Permit),
        (Rule.Permits, [Hold(Verb.Semaphore, 2, 3, 11)], Permit with { Limit = 1 }, Permit),
        (Rule.TokensRise, [Writer], Next with { Token = 9 }, Next with { Token = 9, Until = At(1) }),
        (Rule.TokensRise, [Next], Writer with { Tokens = 11 }, Writer with { Tokens = 10 }),
        (Rule.TokensRise, [Reader, Next], Hold(Verb.Shared, 8, 9, 10), Hold(Verb.Shared, 8, 9, 21)),
        (Rule.TokensRise, [Reader], Hold(Verb.Shared, 8, 9, 9), Hold(Verb.Shared, 8, 9, 10)),
        (Rule.TokensRise, [Permit], Hold(Verb.Semaphore, 8, 9, 9) with { Limit = 1 }, Hold(Verb.Semaphore, 8, 9, 9)),
        (Rule.TokensDiffer, [Permit], Hold(Verb.Semaphore, 2, 3, 10), Hold(Verb.Semaphore, 2, 3, 9)),
        (Rule.TokensDiffer, [Reader], Next with { Token = 10 }, Next),
        (Rule.ReadersToken, [Hold(Verb.Shared, 2, 3, 11)], Reader, Reader with { Verb = Verb.Upgradeable }),
        (Rule.Validity, [], Writer with { ValidFor = At(9.899) }, Writer with { ValidFor = At(9.898) }),
        (Rule.Order, [Next with { Asked = At(0), Queued = At(0.5) }], Writer, Writer with { Asked = At(0.4) }),
        (Rule.Order, [Next with { Asked = At(0), Queued = At(0.5) }], Reader, Writer with { MayPass = true }),
        (Rule.Shown, [Writer], Free, Free with { Answered = At(6) }),
        (Rule.Answered, [], Free with { Answered = null }, Free),
        (Rule.Answered, [], Free with { Answered = At(53) }, Free with { Answered = At(52) }),
        (Rule.Answered, [], Refused(Verb.Exclusive, 2) with { Answered = At(53) }, Waited with { Answered = At(53) }),
        (Rule.Progress, [Hold(Verb.Exclusive, 16, 17, 30) with { Asked = At(2) }], Writer, Next),
        (Rule.QuietWhenHealthy, [], Lost, Writer),
        (Rule.QuietWhenHealthy, [], Lost, Lost with { Until = At(101) }),
        (Rule.QuietWhenHealthy, [], Cancelled with { Failure = "unavailable" }, Cancelled),
        (Rule.Resumption, [], Resumed(Permit, 7, endedAt: 6), Resumed(Permit, 7, endedAt: 7.005)),
        (Rule.Resumption, [], Resumed(Reader, 7, endedAt: 6), Resumed(Reader, 7, 6) with { Answer = Answer.No }),
        (Rule.Resumption, [Writer, Next], Resumed(Writer, 7), Resumed(Next, 7)),
        (Rule.Resumption, [Next], Resumed(Reader, 7), Resumed(Reader, 7.995)),
        (Rule.Resumption, [Next with { Verb = Verb.Upgradeable }], Resumed(Upgradeable, 7), Resumed(Reader, 7)),
        (Rule.Resumption, [Hold(Verb.Semaphore, 5, 8, 9)], Resumed(Permit with { Permits = 2 }, 7), Resumed(Permit, 7)),
        (Rule.Resumption, [], NotResumed(Writer, 4), NotResumed(Writer, 4.995)),
        (Rule.Resumption, [NotResumed(Writer, 4)], Revoke with { Answer = Answer.No }, Revoke),
        .. RefusalCases().Select(static one => (Rule.JustifiedRefusal, one.Others, one.Breaks, one.Keeps)),
    ];

    public static TheoryData<Rule> Rules => [.. Enum.GetValues<Rule>()];

    [Theory]
    [MemberData(nameof(Rules))]
    public void Check_OfAHistoryThatBreaksOneRule_FindsThatRule(Rule rule)
    {
        var cases = Array.FindAll(Cases, one => one.Rule == rule);
        var promises = rule switch
        {
            Rule.JustifiedRefusal => Justified,
            Rule.QuietWhenHealthy => Healthy,
            _ => Strict,
        };

        Assert.NotEmpty(cases);
        Assert.All(cases, one =>
        {
            Assert.Equal(rule, Assert.Single(HistoryChecker.Check([one.Breaks, .. one.Others], promises)).Rule);
            Assert.Empty(HistoryChecker.Check([one.Keeps, .. one.Others], promises));
        });
    }

    [Theory]
    [InlineData("other", 1.5, true, 0)]
    [InlineData("other", 1.5, false, 1)]
    [InlineData("same", 1.5, true, 1)]
    [InlineData("other", 2.5, true, 1)]
    public void Reader_ThatWaitsInTheStore_JustifiesRefusingAnotherInstancesReader(
        string instance, double asked, bool hasStoreQueue, int findings)
    {
        var waiter = new Call("waiter", "key", Verb.Shared, At(1))
        {
            Instance = instance,
            Wait = At(30),
            Answered = At(2),
            Answer = Answer.Yes,
            Freed = At(3),
        };
        var refused = Refused(Verb.Shared, asked) with { Instance = "same" };

        var review = RefusalChecker.Review([waiter, refused], new() { HasStoreQueue = hasStoreQueue });

        Assert.Equal(findings, review.Findings.Count);
    }

    [Fact]
    public void Check_OfAWarning_FindsItOnlyBeforeTheFirstFault()
    {
        var health = new HealthPromise([new(At(99), "early"), new(At(101), "late")], Until: At(100));

        var finding = Assert.Single(HistoryChecker.Check([Writer], new() { Health = health }));

        Assert.Equal((Rule.QuietWhenHealthy, "early", At(99)), (finding.Rule, finding.Text, finding.At));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Review_OfCallsThatAreAllRefusedAFreeLock_FindsEach(double wait)
    {
        var refused = Refused(Verb.Exclusive, 1, wait);

        var review = RefusalChecker.Review([refused, refused with { Client = "other" }], new());

        Assert.Equal(2, review.Findings.Count);
    }

    [Fact]
    public void Review_CountsAsExcused_OnlyWhatNoHoldJustifies()
    {
        Call[] history =
        [
            Hold(Verb.Exclusive, 101, 103, 10), Refused(Verb.Exclusive, 102), Refused(Verb.Exclusive, 105),
            Refused(Verb.Exclusive, 120),
        ];

        var review = RefusalChecker.Review(history, Justified.Refusals!);

        Assert.Equal((3, 1, 1), (review.Checked, review.Excused, review.Findings.Count));
    }

    private static (Call[] Others, Call Breaks, Call Keeps)[] RefusalCases() =>
    [
        // A hold lasts from when it was asked for until its release completed.
        ([Released], Refused(Verb.Exclusive, 6.1), Refused(Verb.Exclusive, 5.9)),
        ([Refused(Verb.Exclusive, 0.5)], Writer, Writer with { Asked = At(0.4) }),
        ([Released], Shown(6.1), Shown(5.9)),
        ([Released], Refused(Verb.Exclusive, 2) with { Key = "other" }, Refused(Verb.Exclusive, 2)),

        // Modes.
        ([Reader], Refused(Verb.Shared, 2), Refused(Verb.Exclusive, 2)),
        ([Reader], Refused(Verb.Upgradeable, 2), Refused(Verb.Semaphore, 2)),
        ([Upgradeable], Refused(Verb.Shared, 2), Refused(Verb.Upgradeable, 2)),
        ([Upgradeable], Upgrade, Upgrade with { Client = "other" }),
        ([Permit], Refused(Verb.Semaphore, 2), Refused(Verb.Semaphore, 2) with { Permits = 2 }),
        (
            [Permit, Refused(Verb.Semaphore, 4.5, wait: 1.5)],
            Hold(Verb.Semaphore, 5.5, 8, 11), Hold(Verb.Semaphore, 4.8, 8, 11)
        ),

        // Waiters: a reader may not pass a writer or an upgradeable reader that waits, but a try holds no position.
        ([Reader, Refused(Verb.Shared, 3)], Refused(Verb.Exclusive, 3), Refused(Verb.Exclusive, 2, wait: 2)),
        ([Upgradeable, Refused(Verb.Upgradeable, 2, wait: 2)], Refused(Verb.Shared, 4.5), Refused(Verb.Shared, 3)),
        ([Released], Refused(Verb.Exclusive, 2, wait: 6.1), Refused(Verb.Exclusive, 2, wait: 5.9)),
        ([Cancelled], Refused(Verb.Exclusive, 2.1), Refused(Verb.Exclusive, 1.9)),

        // Cached leases.
        ([Cached], Refused(Verb.Exclusive, 7), Refused(Verb.Exclusive, 7) with { Answered = At(7.2) }),
        ([Cached], Refused(Verb.Exclusive, 7, wait: 3), Refused(Verb.Exclusive, 7, wait: 1)),
        (
            [Cached, Refused(Verb.Exclusive, 7) with { Answered = At(7.2) }],
            Refused(Verb.Exclusive, 7.05), Refused(Verb.Exclusive, 7.15)
        ),
        ([Cached], Shown(21), Shown(19)),

        // Revokes.
        ([Refused(Verb.Exclusive, 4)], Revoked, Revoked with { Answered = At(5) }),
        ([Released, Refused(Verb.Exclusive, 4)], Revoked, Revoked with { Token = 9 }),
        ([Released, Refused(Verb.Exclusive, 4)], Revoked, Revoked with { Answer = Answer.Unknown }),
        (
            [Released with { Instance = "a" }, Revoked],
            Refused(Verb.Exclusive, 4) with { Instance = "b" }, Refused(Verb.Exclusive, 4) with { Instance = "a" }
        ),
        (
            [Reader with { Instance = "a" }, Refused(Verb.Shared, 4) with { Instance = "a" }],
            Revoked with { Instance = "a" }, Revoked with { Instance = "b" }
        ),

        // Faults.
        ([], Refused(Verb.Exclusive, 99), Refused(Verb.Exclusive, 101)),
        ([], Shown(111), Shown(109)),
    ];

    private static Call Refused(Verb verb, double asked, double wait = 0) => new("client", "key", verb, At(asked))
    {
        Wait = At(wait),
        Answered = At(asked + wait + 0.01),
        Answer = Answer.No,
        Limit = 2,
    };

    private static Call Resumed(Call grant, double at, double endedAt = 99) =>
        Refused(Verb.Resume, at) with { Answer = Answer.Yes, Presented = new(grant) { EndedAt = At(endedAt) } };

    private static Call NotResumed(Call grant, double at) =>
        Refused(Verb.Resume, at) with { Presented = new(grant) { ValidUntil = grant.Until } };

    private static Call Shown(double at) => Hold(Verb.Get, at, 0, token: 10);

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static Call Hold(Verb verb, double from, double until, long? token) => new("client", "key", verb, At(from))
    {
        Answered = At(from),
        Answer = Answer.Yes,
        Until = At(until),
        Token = token,
        Limit = 2,
        Ttl = At(10),
    };
}
