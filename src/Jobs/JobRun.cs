using LockActors.Client;

namespace LockActors.Jobs;

/// <summary>The context of one run of a job.</summary>
/// <param name="Handle">The handle of the job's lock, with its fencing token. It is released when the job
/// returns.</param>
/// <param name="DueAt">The scheduled time of this run, in the job's time zone. For a manually started run, the time of
/// that call.</param>
public sealed record JobRun(ILockHandle Handle, DateTimeOffset DueAt);
