using System.Text.Json;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>The processes that run one <see cref="Load"/>, each after the kill of the one before.</summary>
internal sealed class ClientProcess(string name, int seed, string[] way) : IDisposable
{
    private readonly List<ChildProcess> _lives = [];

    public ChildProcess Current => _lives[^1];

    /// <summary>The last word on each call. A kill may have cut a line short.</summary>
    public IEnumerable<Call> Calls => _lives.SelectMany(static life => life.Lines)
        .Where(static line => line is ['{', .., '}'])
        .Select(static line => JsonSerializer.Deserialize<Call>(line)!)
        .GroupBy(static call => (call.Client, call.Key, call.Verb, call.Asked), static (_, told) => told.Last());

    /// <summary>What the processes said when they failed.</summary>
    public IEnumerable<string> Errors => _lives.SelectMany(static life => life.Lines)
        .Where(static line => line is not (['{', ..] or "ready" or "over" or ApplicationClient.Switched))
        .Where(static line => !IsWarning(line) && !IsOfJob(line))
        .Select(line => $"{name}: {line}");

    public int SwitchesToStandbys =>
        _lives.SelectMany(static life => life.Lines).Count(static line => line == ApplicationClient.Switched);

    public IEnumerable<string> JobLines => _lives.SelectMany(static life => life.Lines).Where(IsOfJob);

    /// <summary>What a process of a <see cref="HealthyRun"/> logged.</summary>
    public IEnumerable<string> Warnings => Current.Lines.Where(IsWarning).Select(line => $"{name}: {line}");

    public Task StartAsync()
    {
        string[] flags = _lives is [] ? [WarmUp.Flag] : [];
        _lives.Add(new("LockActors.Chaos", ["client", name, $"{seed ^ _lives.Count}", .. flags, .. way]));
        return Current.HearAsync("ready");
    }

    public Task EndAsync()
    {
        Current.Tell("end");
        return Current.HearAsync("over");
    }

    public void Dispose() => _lives.ForEach(static life => life.Dispose());

    private static bool IsOfJob(string line) => line.StartsWith(JobLoad.Prefix, StringComparison.Ordinal);

    private static bool IsWarning(string line) => line.StartsWith(HealthyRun.WarningPrefix, StringComparison.Ordinal);
}
