using System.Numerics;

namespace LockActors.Models.CatchUp;

/// <summary>The votes of an undecided round, with one bit for each master.</summary>
/// <param name="Counted">The masters that have voted in favour.</param>
/// <param name="Restarted">Those of them that have restarted since.</param>
internal readonly record struct Votes(byte Counted, byte Restarted)
{
    public bool IsWon => BitOperations.PopCount(Counted) >= Masters.Majority;

    public Votes With(int master) => new((byte)(Counted | (1 << master)), (byte)(Restarted & ~(1 << master)));

    public Votes AfterRestartOf(int master) => this with { Restarted = (byte)(Restarted | (Counted & (1 << master))) };

    /// <summary>Drops the vote of a master's earlier run. After the copier's wait, a round with such a vote is slow,
    /// and counts only masters that confirm their run.</summary>
    public Votes WithoutEarlierRunOf(int master) =>
        new((byte)(Counted & ~(Restarted & (1 << master))), (byte)(Restarted & ~(1 << master)));
}
