namespace LockActors.Models;

/// <summary>Visits every state of a specification, the nearest first, until one breaks a promise.</summary>
/// <param name="States">How many it saw.</param>
/// <param name="Steps">The names of the steps that led to new states.</param>
/// <param name="Finding">The promise, with the shortest way to break it; null when there is none.</param>
internal sealed record Search(int States, IReadOnlySet<string> Steps, string? Finding)
{
    public static Search Of(Specification specification)
    {
        List<Visit> visits = [new(default, "start", null)];
        var (seen, steps) = (new HashSet<State> { default }, new HashSet<string>());
        for (var at = 0; at < visits.Count; at++)
        {
            foreach (var (name, next) in specification.Steps(visits[at].State).Where(step => seen.Add(step.Next)))
            {
                steps.Add(name);
                visits.Add(new Visit(next, name, visits[at]));
                if (next.Broken is { } promise)
                {
                    return new(seen.Count, steps, $"{promise}: {visits[^1]}");
                }
            }
        }

        return new(seen.Count, steps, null);
    }

    private sealed record Visit(State State, string Step, Visit? Before)
    {
        public override string ToString() => Before is null ? Step : $"{Before}, {Step}";
    }
}
