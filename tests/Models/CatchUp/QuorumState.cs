using System.Runtime.InteropServices;

namespace LockActors.Models.CatchUp;

/// <summary>One key on three masters at one moment, and the promises that it must keep.</summary>
/// <param name="Holders">The clients of the leases X and Y.</param>
/// <param name="HasForeignValue">Whether another application relies on its value on master 0.</param>
/// <param name="LastToken">The token of the latest grant.</param>
internal readonly record struct QuorumState(
    Masters Masters,
    Two<Holder> Holders,
    Ending Ending,
    Two<Copier> Copiers,
    Repairer Repairer,
    bool HasForeignValue,
    byte Restarts,
    byte LastToken,
    bool TokenFell) : IState
{
    public Holder X => Holders.First;

    public Holder Y => Holders.Second;

    public string? Broken =>
        XHolds && YHolds ? Promises.Exclusion
        : (XHolds || YHolds) && IsFreeForAnyClient ? Promises.Exclusion
        : TokenFell ? Promises.RisingTokens
        : Ending is { EndsLease: true, IsComplete: true, IsUndone: false } && IsXRenewable ? Promises.NoRevival
        : XHolds && HasMajorityWithJournalBelow(X.Won.Version) ? Promises.CurrentJournal
        : HasMajorityWithCounterBelow(LastToken) ? Promises.RisingTokens
        : HasForeignValue && Masters.First.Value != Value.Foreign ? Promises.Ownership
        : null;

    /// <summary>A release ends the validity, so any later validity is that of a holder that has joined.</summary>
    private bool XHolds => X.Valid > 0 && Ending.Kind != EndingKind.Revoke;

    private bool YHolds => Y.Valid > 0;

    /// <summary>Whether a further client would win at once, which saves modelling that client.</summary>
    private bool IsFreeForAnyClient => Masters.MostAre(static master => !master.IsYoung && master.Entry.IsEmpty);

    /// <summary>A lease that another lock service has renamed does not end with the release of its old name.</summary>
    private bool IsXRenewable => X.Sent.Value == Value.X
        && Masters.MostAre(static master => master.Value == Value.X && (!master.IsYoung || master.HasKeptValue));

    /// <summary>The masters are alike, so master 0 is always the first to restart.</summary>
    public bool MayHaveRestarted(int master) => Restarts > (master == 0 ? 0 : 1);

    public QuorumState With(int at, Master master) => this with { Masters = Masters.With(at, master) };

    public QuorumState With(int at, Holder holder) => this with { Holders = Holders.With(at, holder) };

    public QuorumState With(int at, Copier copier) => this with { Copiers = Copiers.With(at, copier) };

    /// <summary>Ends every copy to a master.</summary>
    public QuorumState WithoutCopiersOf(int target) =>
        this with { Copiers = Copiers.Map(copier => copier.Target == target ? default : copier) };

    /// <summary>Compares the bytes, which is several times faster than comparing the nested records. Every field is one
    /// byte, so there is no padding.</summary>
    public bool Equals(QuorumState other) => BytesOf(in this).SequenceEqual(BytesOf(in other));

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(BytesOf(in this));
        return hash.ToHashCode();
    }

    private static ReadOnlySpan<byte> BytesOf(in QuorumState state) =>
        MemoryMarshal.AsBytes(new ReadOnlySpan<QuorumState>(in state));

    private bool HasMajorityWithJournalBelow(byte version) => Masters.MostAre(
        master => !master.IsYoung && master.Entry.HasIdentityOf(Value.X) && master.Entry.Version < version);

    private bool HasMajorityWithCounterBelow(byte token) =>
        Masters.MostAre(master => !master.IsYoung && master.Counter < token);
}
