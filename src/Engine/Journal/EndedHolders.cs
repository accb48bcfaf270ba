namespace LockActors.Engine;

/// <summary>The last holders of a shared lease that are known to have ended. While the lease has
/// <see cref="UnknownHolders"/>, every snapshot of its journal lists them, so that no activation resumes one.</summary>
internal sealed class EndedHolders
{
    private const int Capacity = 64;

    private readonly List<LeaseId> _holders = [];

    public IReadOnlyList<LeaseId> All => _holders;

    public bool Contains(LeaseId holder) => _holders.Contains(holder);

    public void Add(IEnumerable<LeaseId> holders)
    {
        _holders.AddRange(holders);
        _holders.RemoveRange(0, Math.Max(0, _holders.Count - Capacity));
    }

    public void Clear() => _holders.Clear();
}
