namespace LockActors.Models.CatchUp;

/// <summary>The promises of a quorum, each named by how it is broken.</summary>
internal static class Promises
{
    public const string Exclusion = "two holders";
    public const string RisingTokens = "a token did not rise";
    public const string NoRevival = "an ended lease is back on a majority";
    public const string CurrentJournal = "a majority has an outdated journal";
    public const string Ownership = "a foreign value is lost";
}
