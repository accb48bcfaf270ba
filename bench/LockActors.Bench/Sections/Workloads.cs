using LockActors.Bench.Harness;

namespace LockActors.Bench.Sections;

/// <summary>The scenarios that <c>--workloads</c> chooses from. Each lock is held for 1 ms.</summary>
internal static class Workloads
{
    public static readonly Scenario Recurring = new("10,000 recurring keys", KeyChoice.Recurring, 64, HoldMs: 1);
    public static readonly Scenario NewKeys = new("new keys", KeyChoice.Fresh, 64, HoldMs: 1);
    public static readonly Scenario OneKey = new("one key", KeyChoice.Hot, 64, HoldMs: 1);
    public static readonly Scenario Readers = OneKey with { Name = "one read lock", Mode = LockMode.Shared };

    /// <summary>The busiest scenario is first, because it warms up the code that all of them share.</summary>
    public static readonly OrderedDictionary<string, Scenario> ByName = new()
    {
        ["recurring"] = Recurring,
        ["new"] = NewKeys,
        ["exclusive"] = OneKey,
        ["readers-64"] = Readers,
        ["readers-4"] = Readers with { Name = "one read lock, 4 callers", Workers = 4 },
        ["semaphore-8"] = SemaphoreOf(8),
        ["semaphore-100"] = SemaphoreOf(100),
    };

    public static Scenario SemaphoreOf(int limit) =>
        OneKey with { Name = $"one semaphore of {limit}", Mode = LockMode.Semaphore, Limit = limit };
}
