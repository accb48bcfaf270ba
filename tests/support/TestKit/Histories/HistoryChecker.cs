namespace LockActors.TestKit.Histories;

/// <summary>Decides from what clients saw whether each <see cref="Rule"/> was kept. It uses no code of the product, so
/// that no mistake is made in both.</summary>
public static class HistoryChecker
{
    public static IReadOnlyList<Finding> Check(IEnumerable<Call> history, Promises? promises = null)
    {
        List<Call> all = [.. history];
        promises ??= new();
        return
        [
            .. all.GroupBy(static call => call.Key).SelectMany(calls => CheckKey([.. calls], promises)),
            .. promises.Refusals is { } refusals ? RefusalChecker.Review(all, refusals).Findings : [],
            .. promises.Health is { } health ? CheckHealth(all, health) : [],
        ];
    }

    /// <summary>Fails a test with the first findings.</summary>
    public static void Require(IEnumerable<Call> history, Promises? promises = null)
    {
        var findings = Check(history, promises);
        Xunit.Assert.True(findings.Count == 0, string.Join('\n', findings.Take(5)));
    }

    /// <summary>The longest time for which a lock was free while a client waited that got it later.</summary>
    public static TimeSpan LongestIdle(IEnumerable<Call> history) => history.GroupBy(static call => call.Key)
        .SelectMany(static calls => Gaps(GrantsOf([.. calls])))
        .Select(static gap => gap.Next.From - gap.From).Append(TimeSpan.Zero).Max();

    private static IEnumerable<Finding> CheckKey(List<Call> calls, Promises promises)
    {
        var grants = GrantsOf(calls);
        var fenced = grants.FindAll(static grant => grant.Token is not null);
        return
        [
            .. CheckHolders(grants), .. CheckTokens(fenced), .. CheckOrder(fenced),
            .. ResumeChecker.Check(calls, grants),
            .. calls.SelectMany(call => CheckCall(call, grants, promises)),
            .. from gap in Gaps(grants)
               let idle = gap.Next.From - gap.From
               where idle > promises.LongestIdle?.Invoke(gap.From, gap.Next.From)
               select new Finding(Rule.Progress, gap.Next, $"was due {idle} earlier"),
        ];
    }

    /// <summary>In the order of their answers. A revoke that may have happened ends what holders are
    /// promised.</summary>
    private static List<Call> GrantsOf(List<Call> calls)
    {
        var revokes = calls.FindAll(static call => call is { Verb: Verb.Revoke, Answer: not Answer.No });
        return
        [
            .. calls.Where(static call => call.IsGrant).OrderBy(static grant => grant.From).Select(grant => grant with
            {
                Until = revokes.Where(revoke => revoke.Answer == Answer.Unknown || grant.From <= revoke.Until)
                    .Select(static revoke => revoke.Asked).Append(grant.Until).Min(),
            }),
        ];
    }

    private static IEnumerable<Finding> CheckHolders(List<Call> grants)
    {
        var holders = new List<Call>();
        var firstUpgradeable = grants.Find(static grant => grant.Verb == Verb.Upgradeable)?.From ?? TimeSpan.MaxValue;
        foreach (var grant in grants.Where(static grant => grant.WasValid))
        {
            holders.RemoveAll(holder => holder.Until <= grant.From);
            var permits = grant.Permits + holders.Sum(static holder => holder.Permits);
            Rule? broken = grant switch
            {
                _ when !holders.TrueForAll(grant.Shares) => Rule.Exclusion,
                { Verb: Verb.Upgradeable } when holders.Exists(holder => holder.Verb == grant.Verb) =>
                    Rule.OneUpgradeable,
                { Verb: Verb.Semaphore } when permits > LimitOf([.. holders, grant]) => Rule.Permits,
                { Reads: true } when grant.From <= firstUpgradeable
                    && holders.Exists(holder => holder.Token != grant.Token) => Rule.ReadersToken,
                _ => null,
            };
            if (broken is { } rule)
            {
                yield return new(rule, grant, $"beside {string.Join(", ", holders)}");
            }

            holders.Add(grant);
        }
    }

    private static IEnumerable<Finding> CheckTokens(List<Call> grants)
    {
        var highest = new Dictionary<Verb, Call>();
        var firstWith = new Dictionary<long, Call>();
        foreach (var grant in grants)
        {
            var token = grant.Token!.Value;
            var twin = firstWith.GetValueOrDefault(token);
            var hasNoOrder = grant.Reads ? twin is not null : grant.Limit > 1;
            var above = highest.Values.FirstOrDefault(
                earlier => LastToken(earlier) >= token && !(hasNoOrder && grant.Shares(earlier)));
            if (twin is not null && !(twin.Reads && grant.Reads))
            {
                yield return new(Rule.TokensDiffer, grant, $"after {twin}");
            }
            else if (above is not null && grant.WasValid)
            {
                yield return new(Rule.TokensRise, grant, $"after {above}");
            }

            firstWith.TryAdd(token, grant);
            if (!highest.TryGetValue(grant.Verb, out var known) || LastToken(grant) > LastToken(known))
            {
                highest[grant.Verb] = grant;
            }
        }

        static long? LastToken(Call grant) => grant.Token + grant.Tokens - 1;
    }

    /// <summary>Tokens tell the order of grants, however late their clients read them.</summary>
    private static IEnumerable<Finding> CheckOrder(List<Call> grants)
    {
        var earliest = new Dictionary<Verb, Call>();
        foreach (var grant in grants.OrderByDescending(static grant => grant.Token))
        {
            var passed = earliest.Values.FirstOrDefault(later => later.Queued < grant.Asked && !grant.Shares(later));
            if (passed is not null && !grant.MayPass)
            {
                yield return new(Rule.Order, grant, $"passed {passed}");
            }

            if (grant.Queued < (earliest.GetValueOrDefault(grant.Verb)?.Queued ?? TimeSpan.MaxValue))
            {
                earliest[grant.Verb] = grant;
            }
        }
    }

    private static IEnumerable<Finding> CheckCall(Call call, List<Call> grants, Promises promises)
    {
        // A microsecond is left for rounding.
        if (call.IsGrant && call.ValidFor > (call.Ttl * 0.99) - TimeSpan.FromMicroseconds(1999))
        {
            yield return new(Rule.Validity, call, $"was valid for {call.ValidFor} of {call.Ttl}");
        }

        if (call is { Verb: Verb.Get, Answer: Answer.No }
            && grants.Find(grant => grant.From < call.Asked && grant.Until > call.From) is { } held)
        {
            yield return new(Rule.Shown, call, $"was told 'free' during {held}");
        }

        if (((call.Answered - call.Asked - call.Wait) ?? TimeSpan.MaxValue) > promises.LongestOvertime)
        {
            yield return new(Rule.Answered, call, $"had no answer within {call.Wait} + {promises.LongestOvertime}");
        }
    }

    private static IEnumerable<Finding> CheckHealth(List<Call> calls, HealthPromise health) =>
    [
        .. from warning in health.Warnings
           where warning.At < health.Until
           select new Finding(Rule.QuietWhenHealthy, null, warning.Text) { At = warning.At },
        .. from call in calls
           let failedAt = call.IsGrant ? call.Freed ?? call.Until : call.From
           where call.Failure is not null && failedAt < health.Until
           select new Finding(Rule.QuietWhenHealthy, call, call.Failure!) { At = failedAt },
    ];

    /// <summary>Among mixed limits only the highest is certain, because answers do not show the order of grants.
    /// </summary>
    private static int LimitOf(List<Call> holders) => holders.Exists(static holder => holder.AllowsMixedLimits)
        ? holders.Max(static holder => holder.Limit)
        : holders.Min(static holder => holder.Limit);

    /// <summary>For each grant but the first, since when the lock had a waiter and no holder.</summary>
    private static IEnumerable<(TimeSpan From, Call Next)> Gaps(List<Call> grants)
    {
        var wanted = grants.ConvertAll(static grant => grant.Asked.Ticks);
        for (var i = grants.Count - 2; i >= 0; i--)
        {
            wanted[i] = Math.Min(wanted[i], wanted[i + 1]);
        }

        var free = long.MinValue;
        for (var i = 1; i < grants.Count; i++)
        {
            free = Math.Max(free, grants[i - 1].Until.Ticks);
            yield return (TimeSpan.FromTicks(Math.Max(free, wanted[i])), grants[i]);
        }
    }
}
