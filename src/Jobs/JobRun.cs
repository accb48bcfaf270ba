using LockActors.Client;

namespace LockActors.Jobs;

/// <summary>One run of a job.</summary>
/// <param name="Handle">The lock of the job, with its fencing token. It is released when the job returns.</param>
/// <param name="DueAt">The time of the schedule that this run is for, in the job's time zone; for a run
/// that was started by hand, the time of that call.</param>
public sealed record JobRun(ILockHandle Handle, DateTimeOffset DueAt);
