using LockActors.TestKit.Histories;

namespace LockActors.Conformance;

/// <summary>Checks <see cref="Rule.Order"/> for the acquires that a case sends directly to its lock service. The
/// waiters of a client or of another instance have a weaker order, and are left out.</summary>
/// <remarks>Use it under the lock of <see cref="CaseHistory"/>.</remarks>
internal sealed class QueueOrder
{
    private readonly List<(Call Call, LockRequest Request)> _acquires = [];
    private readonly Dictionary<Call, TimeSpan> _queuedBy = new(ReferenceEqualityComparer.Instance);

    public void NoteAcquire(Call call, LockRequest request) => _acquires.Add((call, request));

    /// <summary>A snapshot does not identify waiters. But if it counts as many as there are unfinished acquires, then
    /// all of those are queued.</summary>
    public void NoteSnapshot(LockSnapshot shown, TimeSpan now)
    {
        var unfinished = _acquires.Select(static acquire => acquire.Call)
            .Where(call => call.Key == shown.Key.Value && (call.Answered is null || call.Freed == TimeSpan.MaxValue))
            .ToList();
        if (unfinished.Count == shown.WaiterCount)
        {
            unfinished.ForEach(call => _queuedBy.TryAdd(call, now));
        }
    }

    public void Check()
    {
        var passed = HistoryChecker.Check(_acquires.Select(AsOrdered))
            .Where(static finding => finding.Rule == Rule.Order).ToList();
        Assert.True(passed.Count == 0, string.Join('\n', passed.Take(5)));
    }

    /// <summary>A repeated request has the position of its first call, and a scope may join its own holders.</summary>
    private Call AsOrdered((Call Call, LockRequest Request) acquire) => acquire.Call with
    {
        Asked = _acquires.First(earlier => earlier.Request.Id == acquire.Request.Id).Call.Asked,
        Queued = _queuedBy.TryGetValue(acquire.Call, out var queued) ? queued : null,
        MayPass = acquire.Call.MayPass || !acquire.Request.ReentrancyScope.IsNone,
    };
}
