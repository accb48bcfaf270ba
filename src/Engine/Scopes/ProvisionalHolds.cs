namespace LockActors.Engine;

/// <summary>The holds of a scope that are withdrawn unless their callers confirm them. They share one holder, whose
/// <see cref="GrantState"/> therefore cannot tell them apart.</summary>
internal sealed class ProvisionalHolds
{
    private readonly List<(RequestId Request, TimeSpan Until)> _holds = [];

    public bool Any => _holds.Count > 0;

    /// <summary>When the next hold is withdrawn.</summary>
    public TimeSpan NextDue => Any ? _holds.Min(static hold => hold.Until) : Never;

    public bool Contains(RequestId request) => _holds.Exists(hold => hold.Request == request);

    /// <summary>Adds a hold, or gives it a new confirm window.</summary>
    public void Add(RequestId request, TimeSpan until)
    {
        Remove(each => each == request);
        _holds.Add((request, until));
    }

    /// <returns>Whether any hold has matched.</returns>
    public bool Remove(Predicate<RequestId> matches) => _holds.RemoveAll(hold => matches(hold.Request)) > 0;

    /// <summary>Finds a hold whose confirm window has ended.</summary>
    public RequestId? FindExpired(TimeSpan now) =>
        _holds.FindIndex(hold => hold.Until <= now) is >= 0 and var at ? _holds[at].Request : null;
}
