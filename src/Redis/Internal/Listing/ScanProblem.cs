namespace LockActors.Redis;

/// <summary>Why a scan has missed keys.</summary>
/// <param name="IsPermanent">Whether every later scan will miss them too.</param>
internal sealed record ScanProblem(string Cause, bool IsPermanent);
