namespace LockActors.Redis;

/// <summary>What is new about the Redis that answers.</summary>
/// <param name="IsAnother">Whether another server answered before, or this one restarted since.</param>
/// <param name="Age">For how long it has run, where that was not told before; otherwise null.</param>
internal readonly record struct ServerNews(bool IsAnother, TimeSpan? Age)
{
    public static ServerNews None => default;
}
