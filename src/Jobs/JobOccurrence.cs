using System.Globalization;

namespace LockActors.Jobs;

/// <summary>One scheduled run of a job: its deadlines, and the lock keys with which instances coordinate it.</summary>
/// <remarks>A claim lasts for <see cref="Hold"/>, and is only valid if it was granted by <see cref="Latest"/>. So a
/// second instance can claim the same occurrence only if its clock is behind by more than the difference. The job's
/// lock alone cannot distinguish a late instance from the next occurrence, and a claim alone cannot distinguish a
/// finished run from a crashed one.</remarks>
internal sealed class JobOccurrence
{
    /// <summary>The longest key of a job that leaves room for each suffix.</summary>
    public const int LongestKey = LockKey.MaxLength - 21;

    private static readonly TimeSpan ShortestDefaultHold = TimeSpan.FromSeconds(30);

    private readonly JobDefinition _job;

    public JobOccurrence(JobDefinition job, DateTimeOffset due)
    {
        _job = job;
        Due = due;
        Next = job.Schedule.After(due);
        var usual = Math.Clamp((Next - due).Ticks, ShortestDefaultHold.Ticks, LockLimits.Default.MaxTtl.Ticks);
        Hold = job.Options.MinHold ?? new TimeSpan(Math.Max(usual, job.Options.ShortestHold.Ticks));
    }

    public DateTimeOffset Due { get; }

    public DateTimeOffset Next { get; }

    /// <summary>How long the claim and the markers last.</summary>
    public TimeSpan Hold { get; private set; }

    public TimeSpan MisfireThreshold => _job.Options.MisfireThreshold ?? Hold / 2;

    /// <summary>The last moment at which a run may be claimed.</summary>
    public DateTimeOffset Latest => Due + MisfireThreshold;

    /// <summary>Retries end here, so that they do not pile up during an outage.</summary>
    public DateTimeOffset RetryUntil => Next < Latest ? Next : Latest;

    /// <summary>The turn lock, held by the one instance that is working on the occurrence. It expires quickly if that
    /// instance crashes.</summary>
    public LockKey TurnKey => KeyOf("turn");

    /// <summary>The open marker: an instance intends to run the occurrence, and will record its completion.</summary>
    public LockKey OpenKey => KeyOf("open");

    /// <summary>The claim: a run may have started. An instance that does not record completion uses only this key.
    /// </summary>
    public LockKey ClaimKey => string.Create(CultureInfo.InvariantCulture, $"{_job.Key.Value}@{Due.UtcDateTime:s}Z");

    /// <summary>The done marker: the occurrence has an outcome.</summary>
    public LockKey DoneKey => KeyOf("done");

    /// <summary>Halves the hold for a lock service that rejects so long a TTL. Returns false if the options allow no
    /// shorter one.</summary>
    public bool TryShortenHold()
    {
        var shortest = _job.Options.ShortestHold;
        if (Hold <= shortest)
        {
            return false;
        }

        Hold = Hold / 2 > shortest ? Hold / 2 : shortest;
        return true;
    }

    private LockKey KeyOf(string name) =>
        string.Create(CultureInfo.InvariantCulture, $"{_job.Key.Value}@{Due.UtcDateTime:yyyyMMdd'T'HHmmss}/{name}");
}
