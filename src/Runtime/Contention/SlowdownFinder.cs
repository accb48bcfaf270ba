namespace LockActors.Monitoring;

/// <summary>Finds the <see cref="HoldSlowdown"/> of a key family.</summary>
internal static class SlowdownFinder
{
    private const int FewestHolds = 10;
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(100);

    /// <summary>Finds the steps around the one that lost the most time. A step is slow if its mean hold clearly exceeds
    /// twice the lower quartile of all steps.</summary>
    public static HoldSlowdown? Find(ContentionPoint[] points, ContentionWindow window)
    {
        var means = points.Where(static each => each.Releases > 0)
            .Select(static each => each.MeanHold).Order().ToList();
        var usual = means.ElementAtOrDefault((means.Count - 1) / 4);
        var slow = Enumerable.Range(0, points.Length).Where(at => points[at].MeanHold > (2 * usual) + Margin).ToList();
        if (slow.Count == 0)
        {
            return null;
        }

        var first = slow.MaxBy(at => points[at].TimeHeld - (usual * points[at].Releases));
        var end = first + 1;
        while (slow.Contains(first - 1))
        {
            first--;
        }

        while (slow.Contains(end))
        {
            end++;
        }

        var within = Sum(points[first..end]);
        var rest = Sum(points.Where((_, at) => !slow.Contains(at)));
        return Math.Min(within.Releases, rest.Releases) < FewestHolds
            ? null
            : new(StartOf(first), StartOf(end), within.Releases, within.MeanHold, rest.MeanHold);

        DateTimeOffset StartOf(int step) => window.From + (window.Step * step);
    }

    private static ContentionPoint Sum(IEnumerable<ContentionPoint> points) =>
        points.Aggregate(static (sum, next) => sum.Plus(next));
}
