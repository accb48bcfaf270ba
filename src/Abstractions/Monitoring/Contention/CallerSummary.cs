namespace LockActors.Monitoring;

/// <summary>What the callers of one key have experienced in another process, unseen by the lock's actor.</summary>
/// <param name="Totals">Their totals, with one point. Its name is empty for the key itself. Otherwise the totals are of
/// several keys, and the name is their family, or <see cref="AnyFamily"/>.</param>
/// <param name="Id">A random number that all copies of the summary share, or 0.</param>
internal sealed record CallerSummary(FamilyContention Totals, long Id = 0)
{
    /// <summary>The highest id, which every JSON library can represent.</summary>
    public const long MaxId = (1L << 53) - 1;

    /// <summary>The name of totals whose keys belong to different families.</summary>
    public const string AnyFamily = "*";

    /// <summary>The callers of the key itself that are still waiting, or null. A lock service without backlogs ignores
    /// it.</summary>
    public BacklogReport? Backlog { get; init; }

    /// <summary>Whether its sender may use only some keys, and so must not distort the figures of the whole service.
    /// </summary>
    public bool IsOfTenant { get; init; }

    public static CallerSummary Of(BacklogReport backlog) => new(new() { Name = "" }, Id: 0) { Backlog = backlog };
}
