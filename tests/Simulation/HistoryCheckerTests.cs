using LockActors.TestKit.Histories;

namespace LockActors.Simulation;

/// <summary>Each rule has histories that break it alone, and next to each one that keeps it.</summary>
public sealed class HistoryCheckerTests
{
    private static readonly Promises Strict = new()
    {
        LongestCall = At(50),
        LongestIdle = static (_, _) => At(10),
        NothingFails = true,
    };

    private static readonly Call Writer = Hold(Verb.Exclusive, 1, 5, token: 10);
    private static readonly Call Reader = Writer with { Verb = Verb.Shared };
    private static readonly Call Permit = Writer with { Verb = Verb.Semaphore };
    private static readonly Call Beside = Hold(Verb.Exclusive, 4, 8, token: 20);
    private static readonly Call Next = Hold(Verb.Exclusive, 5, 8, token: 20);
    private static readonly Call Revoke = Hold(Verb.Revoke, 2, 3, token: null);
    private static readonly Call Free = Hold(Verb.Get, 2, 0, token: null) with { Answer = Answer.No };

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
        (Rule.Progress, [Hold(Verb.Exclusive, 16, 17, 30) with { Asked = At(2) }], Writer, Next),
        (Rule.NoFailure, [], Writer with { Failure = "lost" }, Writer),
    ];

    public static TheoryData<Rule> Rules => [.. Enum.GetValues<Rule>()];

    [Theory]
    [MemberData(nameof(Rules))]
    public void Check_OfAHistoryThatBreaksOneRule_FindsThatRule(Rule rule)
    {
        var cases = Array.FindAll(Cases, one => one.Rule == rule);

        Assert.NotEmpty(cases);
        Assert.All(cases, one =>
        {
            Assert.Equal(rule, Assert.Single(HistoryChecker.Check([one.Breaks, .. one.Others], Strict)).Rule);
            Assert.Empty(HistoryChecker.Check([one.Keeps, .. one.Others], Strict));
        });
    }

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
