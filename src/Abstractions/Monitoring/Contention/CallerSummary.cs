namespace LockActors.Monitoring;

/// <summary>What the callers of one key have experienced in another process, unseen by the lock's actor.</summary>
/// <param name="Totals">Their totals, with one point. Its name is empty for the key itself. Otherwise the totals are of
/// several keys, and the name is their family, or <see cref="AnyFamily"/>.</param>
internal sealed record CallerSummary(FamilyContention Totals)
{
    /// <summary>The name of totals whose keys belong to different families.</summary>
    public const string AnyFamily = "*";
}
