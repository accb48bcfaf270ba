namespace LockActors.Jobs;

/// <summary>The registration of a job: its type, name, key, schedule and options.</summary>
internal sealed record JobDefinition(
    Type Type, string Name, LockKey Key, JobSchedule Schedule, LockedJobOptions Options);
