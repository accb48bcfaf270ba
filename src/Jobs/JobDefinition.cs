namespace LockActors.Jobs;

/// <summary>A job as it was added.</summary>
internal sealed record JobDefinition(
    Type Type, string Name, LockKey Key, JobSchedule Schedule, LockedJobOptions Options);
