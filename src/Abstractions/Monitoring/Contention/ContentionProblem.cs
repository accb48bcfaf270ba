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
}
