namespace LockActors.Redis.Scripts;

/// <summary>One operation of the lease script (<see cref="LeaseScripts.Leases"/>).</summary>
/// <param name="Name">Its name, for traces and logs.</param>
/// <param name="Letter">The letter that selects it in the script.</param>
/// <param name="IsVote">Whether a master of a quorum runs it only if it may vote.</param>
/// <param name="Answers">The result codes that it can return. Any other reply counts as an unknown outcome.</param>
internal sealed record LeaseVerb(string Name, char Letter, bool IsVote, params MasterResultCode[] Answers);
