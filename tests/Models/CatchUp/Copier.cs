namespace LockActors.Models.CatchUp;

/// <summary>A process that copies the key to a young master.</summary>
/// <param name="Target">The young master. The other two are the sources.</param>
/// <param name="Suspects">The leases that were on a source in every earlier round. They may have won with a vote that
/// the target has lost.</param>
/// <param name="Sources">What it has read in this round.</param>
/// <param name="Counter">The highest fencing counter that it has read in this round.</param>
/// <param name="StaleTarget">The target at the start of the round, kept only without
/// <see cref="CatchUpRule.CompareAndSet"/>.</param>
internal readonly record struct Copier(
    CopierPhase Phase, byte Target, Identities Suspects, Two<Entry> Sources, byte Counter, Master StaleTarget)
{
    public Identities OnSources => Sources.First.Value.Identity() | Sources.Second.Value.Identity();

    public Copier NextRound(Identities suspects) =>
        new() { Phase = CopierPhase.ReadsFirst, Target = Target, Suspects = suspects };

    public Copier Finished() => new() { Phase = CopierPhase.Admits, Target = Target };
}

internal enum CopierPhase : byte { Idle, ReadsFirst, ReadsSecond, Writes, Admits }
