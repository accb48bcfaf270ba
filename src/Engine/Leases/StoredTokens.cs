namespace LockActors.Engine;

/// <summary>The latest tokens that the store has accepted from this process. A lease with a lower token can be in the
/// store only because it was restored from outdated memory or from a snapshot.</summary>
/// <param name="FirstOfLatestLease">The first token of the latest lease that was written or extended.</param>
/// <param name="LastOfEndedLease">The last token of the latest lease that has ended here.</param>
internal readonly record struct StoredTokens(FencingToken FirstOfLatestLease, FencingToken LastOfEndedLease);
