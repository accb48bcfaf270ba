namespace LockActors.Simulation.SlowCalls;

/// <summary>A call with the request context that it had when it was made. All of its copies share both.</summary>
internal sealed class SentCall(int number, Node from, Reference.Call call, TimeSpan sentAt)
{
    public int Number => number;

    public Node From => from;

    public Reference.Call Call => call;

    public TimeSpan SentAt => sentAt;

    public IReadOnlyList<KeyValuePair<string, object>> Context { get; } = [.. RequestContext.Entries];

    /// <summary>How many copies have been sent.</summary>
    public int Copies { get; set; }

    /// <summary>Sets the request context of the calling async method.</summary>
    public void RestoreContext()
    {
        RequestContext.Clear();
        foreach (var (key, value) in Context)
        {
            RequestContext.Set(key, value);
        }
    }
}
