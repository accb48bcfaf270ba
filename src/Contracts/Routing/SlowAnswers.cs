namespace LockActors.Contracts;

/// <summary>Remembers the pings that were answered late, so that a busy target gets more time.</summary>
internal sealed class SlowAnswers(TimeProvider time)
{
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(20);

    /// <summary>The upper limit of <see cref="Allowance"/>. A silo that hangs after repeated pauses must still be found
    /// while its callers wait.</summary>
    public static readonly TimeSpan LongestAllowance = TimeSpan.FromMilliseconds(1200);

    private readonly Lock _gate = new();
    private volatile Answer[] _answers = [];

    /// <summary>The second longest recent delay. A pause causes one delay, and an overload many.</summary>
    public TimeSpan Delay => Recent.Select(static answer => answer.Duration).OrderDescending().ElementAtOrDefault(1);

    /// <summary>The further time that a target gets.</summary>
    public TimeSpan Allowance => new(Math.Min(2 * Delay.Ticks, LongestAllowance.Ticks));

    private IEnumerable<Answer> Recent => _answers.Where(answer => time.Monotonic() < answer.At + Memory);

    /// <summary>Records an answer that has just arrived. Pings that were in flight together count as one.</summary>
    public void Add(TimeSpan sent)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            if (now - sent >= SilenceProbe.Step)
            {
                var overlapping = Recent.Where(answer => answer.At > sent).ToList();
                var longest = overlapping.Append(new(now, now - sent)).MaxBy(static answer => answer.Duration);
                _answers = [.. Recent.Except(overlapping), longest];
            }
        }
    }

    private readonly record struct Answer(TimeSpan At, TimeSpan Duration);
}
