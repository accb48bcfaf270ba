namespace LockActors.Monitoring;

/// <summary>Requests of a key family that failed for one reason, apart from those of its worst incident.
/// </summary>
/// <param name="Kind"><c>saturated</c> if many requests timed out while many others were granted, and otherwise
/// <c>timeouts</c>; or <c>store</c>, <c>silo</c>, <c>overload</c> or <c>rejected</c>. Later releases may add kinds.
/// </param>
/// <param name="From">The start of the first step with such failures.</param>
/// <param name="To">The end of the last one.</param>
/// <param name="Failed">How many requests failed.</param>
/// <param name="RequestsPerMinute">The rate of all requests that ended in those steps, apart from refusals.</param>
/// <param name="GrantsPerMinute">The rate of their grants.</param>
public sealed record ContentionProblem(
    string Kind, DateTimeOffset From, DateTimeOffset To, long Failed, double RequestsPerMinute, double GrantsPerMinute)
{
    internal const string Saturated = "saturated";
    internal const string Timeouts = "timeouts";
    internal const string Store = "store";
    internal const string Silo = "silo";
    internal const string Overload = "overload";
    internal const string Rejected = "rejected";

    private const int FewestOfSaturation = 10;
    private const double SmallestShareOfSaturation = 0.05;

    /// <summary>Finds the problems of a family, the one with the most failures first.</summary>
    internal static ContentionProblem[] Find(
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
