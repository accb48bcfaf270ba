namespace LockActors.Contracts;

/// <summary>The serializable form of <see cref="BacklogSnapshot"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.BacklogView")]
internal sealed record BacklogView(
    [property: Id(0)] string Process, [property: Id(1)] int Count, [property: Id(2)] TimeSpan LongestWait)
{
    public static BacklogView Of(BacklogSnapshot backlog) => new(backlog.Process, backlog.Count, backlog.LongestWait);

    public BacklogSnapshot ToSnapshot() => new() { Process = Process, Count = Count, LongestWait = LongestWait };
}
