namespace LockActors.Actors.Monitoring;

/// <summary>Limits the total size of all key histories, beyond the few entries that each key always gets. When the
/// budget is used up, histories stop growing.</summary>
internal sealed class HistoryBudget(int entries)
{
    private int _left = entries;

    public bool TryTake(int count)
    {
        if (Interlocked.Add(ref _left, -count) >= 0)
        {
            return true;
        }

        Interlocked.Add(ref _left, count);
        return false;
    }

    public void GiveBack(int count) => Interlocked.Add(ref _left, count);
}
