namespace LockActors.TestKit.Batches;

/// <summary>How the store has answered the writes that asked for several waiters.</summary>
internal sealed record BatchCounts
{
    public int ServedInFull { get; set; }

    public int ServedInPart { get; set; }
}
