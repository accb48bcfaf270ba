using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A key whose value changes when a server restarts, is promoted or loses its data. A script compares it
/// before it writes a new lease, so that no lease is written to a server whose change the client has not
/// noticed.</summary>
/// <param name="Key">The name of the key. It is an argument, not a key of the script: it is in another hash
/// slot.</param>
/// <param name="Value">The value that the client read last. A leading <c>+</c> makes the script compare the server's
/// run id too, which costs an <c>INFO</c> call and is needed only where a replica may take over.</param>
internal sealed record RestartMarker(RedisValue Key, RedisValue Value);
