namespace LockActors.TestKit.Histories;

/// <summary>Sets <see cref="Call.Queued"/> in a history whose clients do not learn when their requests were queued.
/// </summary>
public static class QueueTimes
{
    /// <summary>Assumes that a request is queued within the allowance, once its key has service. While a grain
    /// migrates, no request reaches it, and a free lock then goes to the first that arrives. So the allowance starts at
    /// the key's next grant, unless the lock is held throughout it. <see cref="Rule.Progress"/> limits such a gap.
    /// </summary>
    public static IEnumerable<Call> Assume(IEnumerable<Call> history, TimeSpan allowance) =>
        history.GroupBy(static call => call.Key).SelectMany(calls =>
        {
            List<Call> grants = [.. calls.Where(static call => call.IsGrant).OrderBy(static grant => grant.From)];
            return calls.Select(call => call with { Queued = ServedSince(call.Asked, grants, allowance) + allowance });
        });

    private static TimeSpan ServedSince(TimeSpan asked, List<Call> grants, TimeSpan allowance) =>
        grants.Exists(grant => grant.From <= asked && grant.Until >= asked + allowance)
            ? asked
            : grants.Find(grant => grant.From >= asked)?.From ?? asked;
}
