namespace LockActors.Client;

/// <summary>The one place that blocks a thread on a task, because the interfaces of other libraries have synchronous
/// members.</summary>
internal static class SyncCall
{
    public static T Run<T>(ValueTask<T> call)
    {
        using var spare = ThreadPoolBoost.Unless(call.IsCompleted);
        return call.AsTask().GetAwaiter().GetResult();
    }

    public static void Run(ValueTask call)
    {
        using var spare = ThreadPoolBoost.Unless(call.IsCompleted);
        call.AsTask().GetAwaiter().GetResult();
    }
}
