namespace LockActors.Monitoring;

/// <summary>Tells an operator what happens to the locks of a member that did not respond, and what to do. The
/// dashboard's <c>silos.js</c> has the same sentences.</summary>
internal static class MemberAdvice
{
    /// <returns>Null for a member that responded, or is joining or leaving.</returns>
    public static string? For(LockMember member) => member switch
    {
        { IsReplaced: true } => "Another silo has replaced it.",
        { Status: "Dead" } => "Other silos take over its locks. Start a silo in its place.",
        { Answered: true } or { Status: not "Active" } => null,
        { IsServedByStandbys: true } => "Standbys serve its locks. Restart it, or repair its network.",
        { WhyUnserved: { } reason } =>
            $"No standby serves its locks, because {reason}. Kill it, so that other silos take them over sooner.",
        _ => "Its locks may be unavailable. Kill it if that lasts, and start it again.",
    };
}
