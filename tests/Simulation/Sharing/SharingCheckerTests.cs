using LockActors.Client;

namespace LockActors.Simulation.Sharing;

/// <summary>Several grants and releases can have the same simulated time, and their order then decides.</summary>
public sealed class SharingCheckerTests(SimulationProcess process) : IClassFixture<SimulationProcess>
{
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(1);

    private readonly Simulator _simulator = new(1);
    private readonly SharingHistory _history = new();

    [Theory]
    [InlineData("40504988")]
    [InlineData("40800908")]
    public Task Simulation_WithAHoldOfZeroLength_KeepsEveryRule(string seed) => process.RunAsync(seed);

    [Fact]
    public void Hold_ThatIsReleasedBeforeTheNextGrantOfThatMoment_IsNoConflict()
    {
        _history.NoteRelease(Grant(heldUntil: Now));
        Grant(heldUntil: 2 * Now);

        Assert.Empty(new SharingChecker(_history).Findings());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Hold_ThatIsReleasedAfterAnotherGrantOfThatMoment_IsAConflict(bool isFirst)
    {
        var first = Grant(heldUntil: isFirst ? Now : 2 * Now);
        var second = Grant(heldUntil: isFirst ? 2 * Now : Now);
        _history.NoteRelease(isFirst ? first : second);

        Assert.Equal("Exclusion", Assert.Single(new SharingChecker(_history).Findings()).Rule);
    }

    private Attempt Grant(TimeSpan heldUntil)
    {
        var node = new Node(_simulator, _simulator.NewClock(0, TimeSpan.Zero), "p");
        var attempt = new Attempt(node, LockMode.Exclusive, 3 * Now, asked: TimeSpan.Zero)
        {
            Answered = Now,
            HeldUntil = heldUntil,
            Handle = Reference.To<ILockHandle>(static _ => throw new NotSupportedException()),
        };
        _history.Attempts.Add(attempt);
        _history.NoteGrant(attempt);
        return attempt;
    }
}
