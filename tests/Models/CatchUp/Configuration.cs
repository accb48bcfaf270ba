namespace LockActors.Models.CatchUp;

/// <summary>The features and rules of one search.</summary>
/// <param name="Without">A rule that is taken away.</param>
internal sealed record Configuration(Features Features, CatchUpRule? Without = null)
{
    /// <summary>Whether any of the features is on.</summary>
    public bool Allows(Features features) => (Features & features) != 0;

    public bool Has(CatchUpRule rule) => rule != Without;
}
