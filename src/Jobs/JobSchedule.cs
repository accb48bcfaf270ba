namespace LockActors.Jobs;

/// <summary>The occurrences of a job. They do not depend on when an instance started, so all instances agree.</summary>
internal abstract class JobSchedule
{
    /// <summary>Returns the first occurrence after a given time, in the job's time zone.</summary>
    public abstract DateTimeOffset After(DateTimeOffset moment);
}
