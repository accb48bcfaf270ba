using static LockActors.Monitoring.ContentionProblem;

namespace LockActors.Monitoring;

/// <summary>Groups the failed requests of a key family by their cause.</summary>
internal static class ProblemFinder
{
    private const int FewestOfSaturation = 10;
    private const double SmallestShareOfSaturation = 0.05;

    /// <summary>Finds the problems of a family, the one with the most failures first.</summary>
    public static ContentionProblem[] Find(
        ContentionPoint[] points,
        RequestFailures failures,
        IReadOnlyList<ContentionIncident> incidents,
        ContentionWindow window)
    {
        // A report shows only the worst incident of a family, so only that one explains timeouts.
        var blocking = incidents.FirstOrDefault(static incident => incident.IsSerious);
        var timedOut = StepsWith(static point => point.Timeouts);
        var explained = Math.Min(blocking?.Failed ?? 0, timedOut.Where(IsBlocked).Sum(step => points[step].Timeouts));
        var timeouts = timedOut.Sum(step => points[step].Timeouts) - explained;

        // A saturated lock is granted all the time, unlike one whose holder is stuck.
        var isSaturated = Math.Min(timeouts, timedOut.Sum(step => points[step].Grants)) >= FewestOfSaturation
            && timeouts >= SmallestShareOfSaturation * timedOut.Sum(step => points[step].Requests);
        var unavailable = StepsWith(static point => point.Unavailable);
        ContentionProblem?[] problems =
        [
            Of(isSaturated ? Saturated : Timeouts, timedOut, timeouts),
            Of(Store, unavailable, failures.StoreUnavailable),
            Of(Silo, unavailable, failures.SiloUnavailable),
            Of(Overload, unavailable, failures.Overloaded),
            Of(Rejected, StepsWith(static point => point.Rejected), failures.Rejected),
        ];
        return [.. problems.OfType<ContentionProblem>().OrderByDescending(static problem => problem.Failed)];

        List<int> StepsWith(Func<ContentionPoint, long> count) =>
            [.. Enumerable.Range(0, points.Length).Where(step => count(points[step]) > 0)];

        DateTimeOffset StartOf(int step) => window.From + (window.Step * step);

        bool IsBlocked(int step) =>
            blocking is not null && blocking.At < StartOf(step + 1) && blocking.At + blocking.HeldFor >= StartOf(step);

        ContentionProblem? Of(string kind, List<int> steps, long failed) => failed == 0 || steps.Count == 0
            ? null
            : new(
                kind,
                StartOf(steps[0]),
                StartOf(steps[^1] + 1),
                failed,
                Math.Round(steps.Average(step => points[step].Requests) / window.Step.TotalMinutes, 1),
                Math.Round(steps.Average(step => points[step].Grants) / window.Step.TotalMinutes, 1));
    }
}
