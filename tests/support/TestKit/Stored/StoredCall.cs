namespace LockActors.TestKit;

/// <summary>A request that a client of an earlier release sent, and the answer that it got.</summary>
public sealed record StoredCall(string Method, string Path, string Body, int Status, string Answer);
