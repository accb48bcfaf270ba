namespace LockActors.Jobs;

/// <summary>A job as it was added.</summary>
internal sealed record JobDefinition(Type Type, LockKey Key, JobSchedule Schedule, LockedJobOptions Options)
{
    public string Name => Options.Name ?? Type.Name;
}
