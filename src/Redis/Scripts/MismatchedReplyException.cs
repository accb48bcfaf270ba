using StackExchange.Redis;

namespace LockActors.Redis.Scripts;

/// <summary>A connection delivered a reply that belongs to another call, or to no call of this library.</summary>
internal sealed class MismatchedReplyException()
    : RedisException("Redis answered another call; whether this one was carried out is not known.");
