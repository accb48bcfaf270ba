using LockActors.TestKit;

namespace LockActors.Processes;

/// <summary>The shop of the Orleans sample sells no item twice.</summary>
public sealed class OrleansSampleTests(OrleansSampleRun run) : IClassFixture<OrleansSampleRun>
{
    [RedisFact]
    public void Sample_WhenOrdersCompete_SellsWhatIsInStock() => AssertSaid("Sold: 4. Sold out: 2. Lamps left: 0.");

    [RedisFact]
    public void Sample_WhenAnOrderOutlastsItsLease_RefusesItsWrite()
    {
        AssertSaid("The stock refuses fencing token");
        AssertSaid("order-7: Refused. order-8: Sold. Desks left: 0.");
    }

    [RedisFact]
    public void Sample_WhenTheRebalancerMovesItsCheckouts_LosesNoLock() =>
        Assert.Matches(@"Checkouts moved: [1-9]\d*\. Locks lost: 0 of 200\.", run.Output);

    [RedisFact]
    public void Sample_WhenItIsDone_ExitsWithZero() => Assert.True(run.ExitCode == 0, run.Output);

    private void AssertSaid(string text) =>
        Assert.True(run.Output.Contains(text, StringComparison.Ordinal), $"'{text}' is missing from:\n{run.Output}");
}
