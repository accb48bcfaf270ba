namespace LockActors.Models;

/// <summary>Visits every state of a specification, the nearest first, until one breaks a promise.</summary>
/// <param name="States">How many it saw.</param>
/// <param name="Steps">The names of the steps that led to new states.</param>
/// <param name="Finding">The promise, with the shortest way to break it; null when there is none.</param>
internal sealed record Search(int States, IReadOnlySet<string> Steps, string? Finding)
{
    /// <param name="stepsFrom">Lists the steps that are possible in a state.</param>
    public static Search Of<TState>(Func<TState, IEnumerable<(string Name, TState Next)>> stepsFrom)
        where TState : struct, IState
    {
        var queue = new Queue<(TState State, History History)>([(default, new History("start", null))]);
        var (seen, steps) = (new HashSet<TState> { default }, new HashSet<string>());
        while (queue.TryDequeue(out var visit))
        {
            foreach (var (name, next) in stepsFrom(visit.State).Where(step => seen.Add(step.Next)))
            {
                steps.Add(name);
                var history = new History(name, visit.History);
                if (next.Broken is { } promise)
                {
                    return new(seen.Count, steps, $"{promise}: {history}");
                }

                queue.Enqueue((next, history));
            }
        }

        return new(seen.Count, steps, null);
    }

    private sealed record History(string Step, History? Before)
    {
        public override string ToString() => Before is null ? Step : $"{Before}, {Step}";
    }
}
