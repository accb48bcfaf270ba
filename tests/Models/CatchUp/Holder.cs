namespace LockActors.Models.CatchUp;

/// <summary>A client that asks for a lease and holds it.</summary>
/// <param name="Valid">The ticks of validity that are left.</param>
/// <param name="Sent">What its rounds write.</param>
/// <param name="Won">What its last successful round wrote; empty before the grant.</param>
/// <param name="Votes">The votes of its current round.</param>
/// <param name="RoundValid">The validity that the current round would give, which runs from its start.</param>
internal readonly record struct Holder(byte Valid, Entry Sent, Entry Won, Votes Votes, byte RoundValid)
{
    public bool WasGranted => !Won.IsEmpty;

    public Holder WithoutRound() => this with { Votes = default, RoundValid = 0 };

    /// <summary>The client after it has stopped using and renewing its lease.</summary>
    public Holder Stopped() => WithoutRound() with { Valid = 0 };

    public Holder Tick()
    {
        var later = RoundValid > 1 ? this with { RoundValid = (byte)(RoundValid - 1) } : WithoutRound();
        return later with { Valid = (byte)Math.Max(0, Valid - 1) };
    }
}
