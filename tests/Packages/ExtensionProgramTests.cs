namespace LockActors.Packages;

/// <summary>Runs the programs of <c>tests/support/UpgradeExtensions</c> on the current code.
/// <c>eng/extensions.sh</c> runs them on earlier releases.</summary>
public sealed class ExtensionProgramTests(ExtensionProgramRun run) : IClassFixture<ExtensionProgramRun>
{
    public static TheoryData<string> Programs { get; } = new(ExtensionProgramRun.Programs);

    [Theory]
    [MemberData(nameof(Programs))]
    public void Program_OnTheCurrentCode_Passes(string program) =>
        Assert.True(run.Result.Output.Split('\n').Contains($"{program}: passed"), run.Result.Output);

    [Fact]
    public void Process_AfterAllPrograms_ExitsWithZero() => Assert.True(run.Result.Code == 0, run.Result.Output);
}
