using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>What a script has returned and done. One that fails keeps the changes that it has made.</summary>
/// <param name="Reply">Its reply, or the text of its error.</param>
/// <param name="Changes">The keys that it has written, in order. A deleted key has no value.</param>
internal sealed record ScriptResult(
    bool HasFailed,
    RedisResult Reply,
    IReadOnlyList<(string Key, StoredKey? Stored)> Changes,
    IReadOnlyList<(string Channel, string Text)> Messages)
{
    public void ApplyTo(Dictionary<string, StoredKey> keys)
    {
        foreach (var (key, stored) in Changes)
        {
            if (stored is { } value)
            {
                keys[key] = value;
            }
            else
            {
                keys.Remove(key);
            }
        }
    }
}
