using Xunit.Abstractions;

namespace LockActors.Models;

public sealed class SpecificationTests(ITestOutputHelper output)
{
    public static TheoryData<Rule> Rules => [.. Enum.GetValues<Rule>()];

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    public void Specification_WithOneFault_KeepsItsPromises(int faults, int drift) => Exhaust(faults, drift);

    [Theory]
    [InlineData(2, 0)]
    [InlineData(1, 1)]
    [Trait("Length", "Long")]
    public void Specification_WithTwoFaults_KeepsItsPromises(int faults, int drift) => Exhaust(faults, drift);

    [Theory]
    [MemberData(nameof(Rules))]
    public void Specification_WithoutARule_BreaksAPromise(Rule rule)
    {
        var (faults, drift) = rule == Rule.Drift ? (0, 1) : (1, 0);
        var search = Search.Of<State>(new Specification(faults, drift, without: rule).Steps);

        output.WriteLine($"{search.States:N0} states; {search.Finding}");
        Assert.NotNull(search.Finding);
    }

    private void Exhaust(int faults, int drift)
    {
        var search = Search.Of<State>(new Specification(faults, drift).Steps);

        output.WriteLine($"{search.States:N0} states");
        Assert.True(search.Finding is null, search.Finding);
        string[] reached = faults > 0 ? ["put back", "land late"] : ["tick but for clients"];
        Assert.All(["enter", "hand off", "go on", .. reached], step => Assert.Contains(step, search.Steps));
    }
}
