using LockActors.Client;

namespace LockActors.Chaos;

/// <summary>The calls that a client makes before its history begins. In cold processes, a first try-acquire can stall
/// for longer than its grant lasts, and would then refuse other callers although no fault was injected.</summary>
internal static class WarmUp
{
    /// <summary>The argument that asks a client process for it. A process that is restarted in a storm goes without.
    /// </summary>
    public const string Flag = "warm-up";

    /// <summary>Takes, saves, resumes and releases a lock of the client's own in each mode.</summary>
    public static async Task RunAsync(LockClient client, string name, LockMode[] modes, TimeSpan ttl)
    {
        foreach (var mode in modes)
        {
            var options = new AcquireOptions
            {
                Ttl = ttl,
                Wait = TimeSpan.Zero,
                Mode = mode,
                Limit = mode == LockMode.Semaphore ? 2 : 0,
            };
            try
            {
                await using var handle = await client.TryAcquireAsync($"{Flag}/{name}/{mode}", options);
                await using var resumed = handle is null
                    ? null
                    : await client.TryResumeAsync(await handle.DetachAsync());
            }
            catch (LockException error) when (error is LockUnavailableException or LockLostException)
            {
                // The store may be in its grace period, or this is the very stall. The call has run its code anyway.
            }
        }
    }
}
