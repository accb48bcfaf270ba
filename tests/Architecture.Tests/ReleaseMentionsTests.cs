namespace LockActors.Architecture.Tests;

/// <summary>Today's path can be read without knowing any earlier release.</summary>
public sealed class ReleaseMentionsTests
{
    [Fact]
    public void Sources_OutsideCompatibility_NameNoEarlierRelease() => Report.None(
        Repository.Files.Where(ReleaseMentions.AppliesTo)
            .SelectMany(static path => ReleaseMentions.Check(path, Repository.ReadText(path))),
        "Move code that exists only for an earlier release to the project's Compatibility folder. Otherwise describe "
        + "the situation that the code handles, and name the release in docs/internals/COMPATIBILITY.md.");

    [Theory]
    [InlineData("// Release 0.4 leaves it in the store.", "A:1 says 'Release 0.4'")]
    [InlineData("\n/// Before 0.9, only the cause says so.", "A:2 says 'Before 0.9'")]
    [InlineData("/// It is 0 from a silo up to 0.10.", "to 0.10")]
    [InlineData("/// A silo of an earlier\n    /// release ignores it.", "earlier")]
    [InlineData("-- the users of older\n-- releases", "older")]
    [InlineData("Say(\"it runs release \"\n    + \"0.7\");", "release")]
    [InlineData("// Clients of the first release send it.", "first release")]
    [InlineData("// An older server trusts the path.", "older server")]
    [InlineData("bool hasEarlierReleases;", "EarlierReleases")]
    [InlineData("bool IsOfRelease05();", "Release05")]
    public void Check_OfAMention_NamesIt(string text, string expected) =>
        Report.Some(ReleaseMentions.Check("A", text), expected);

    [Theory]
    [InlineData("const double NearlyFull = 0.9;")]
    [InlineData("// It listens on 127.0.0.1 or on 0.0.0.0, and waits for 0.5 s in 0.1% of the calls.")]
    [InlineData("// The holder releases the lock. Later releases may add kinds.")]
    [InlineData("void OnHolderReleased();")]
    public void Check_OfOtherNumbersAndReleases_Passes(string text) => Report.None(ReleaseMentions.Check("A", text));

    [Theory]
    [InlineData("src/Engine/LockMachine.cs", true)]
    [InlineData("src/Redis/Scripts/Lua/leases.lua", true)]
    [InlineData("src/Server/Dashboard/assets/js/format.js", true)]
    [InlineData("src/Server/Dashboard/assets/js/compatibility/outdated.js", false)]
    [InlineData("src/Engine/Compatibility/LockMachine.cs", false)]
    [InlineData("src/Packages/LockActors.Wire.cs", false)]
    [InlineData("tests/Grains.Tests/Released/WireTests.cs", false)]
    public void AppliesTo_APath_OnlyInTheProductOutsideCompatibility(string path, bool expected) =>
        Assert.Equal(expected, ReleaseMentions.AppliesTo(path));
}
