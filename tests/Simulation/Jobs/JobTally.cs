namespace LockActors.Simulation.Jobs;

internal enum JobVerdict
{
    RunOnce,

    /// <summary>Run again after an interruption, as the job's options ask.</summary>
    Rerun,

    Reported,

    /// <summary>Neither run nor reported, because every instance ended before it could do either.</summary>
    NoInstanceStayedUp,

    RunTwice,
    LostInSilence,
}

/// <summary>What became of the occurrences of one or more simulations.</summary>
internal sealed class JobTally
{
    private readonly int[] _counts = new int[Enum.GetValues<JobVerdict>().Length];

    public List<string> Problems { get; } = [];

    public int this[JobVerdict verdict] => _counts[(int)verdict];

    public void Add(JobVerdict verdict, int count = 1) => _counts[(int)verdict] += count;

    public void Add(JobTally other) => Array.ForEach(Enum.GetValues<JobVerdict>(), each => Add(each, other[each]));

    public override string ToString() =>
        $"{_counts.Sum():N0} due: "
        + string.Join(", ", Enum.GetValues<JobVerdict>().Select(verdict => $"{verdict} {this[verdict]:N0}"));
}
