namespace LockActors.Server.Tests.Embedding;

/// <summary>A clock whose date only the test moves. Its timers are real, so that events reach their streams.</summary>
internal sealed class ManualWallClock : TimeProvider
{
    private long _ticks = System.GetUtcNow().UtcTicks;

    public override DateTimeOffset GetUtcNow() => new(Interlocked.Read(ref _ticks), TimeSpan.Zero);

    public void StepWall(TimeSpan span) => Interlocked.Add(ref _ticks, span.Ticks);
}
