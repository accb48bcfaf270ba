namespace LockActors.Architecture.Tests;

/// <summary>What an earlier release offered is still there. <c>Released/COMMIT</c> holds its lists, which no variable
/// rewrites; docs/CONTRIBUTING.md says how a release adds its own.</summary>
public sealed class ReleasedTests
{
    private const string Folder = "tests/Architecture.Tests/Released";
    private const string Names = "names.txt";

    private static readonly Lazy<ReleasedApi[]> All = new(static () => Array.ConvertAll(
        Directory.GetDirectories(Repository.FullPath(Folder)),
        static path => Read($"{Folder}/{Path.GetFileName(path)}")));

    /// <summary>The releases.</summary>
    public static TheoryData<string> Releases { get; } =
        [.. Directory.GetDirectories(Repository.FullPath(Folder)).Select(static path => Path.GetFileName(path))];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Programs_FindEveryTypeAndMember(string release) => Report.None(
        Read($"{Folder}/{release}").MissingIn(Read("tests/Architecture.Tests/Approved"), Withdrawn()),
        "Bring it back, under its old name and marked [Obsolete]; a type that moved is forwarded.");

    [Theory]
    [MemberData(nameof(PublicApiTests.Libraries), MemberType = typeof(PublicApiTests))]
    public void Implementations_NeedNoNewMember(string library)
    {
        var needed = new ReleasedApi([PublicApi.DescribeAbstract(PublicApi.Read(library))]);

        Report.None(
            All.Value.SelectMany(release => release.AddedIn(needed)).Distinct(),
            "Give it a body: an application's own implementation, such as a test double, does not have it.");
    }

    /// <summary>Log events, instruments, spans, settings, each command's flags, exit codes, and the ids of what Orleans
    /// sends.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public void Operators_FindEveryName(string release) => Report.None(
        Repository.ReadText($"{Folder}/{release}/{Names}").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Except(PublicNames.Current()).Except(Withdrawn()));

    [Theory]
    [MemberData(nameof(Releases))]
    public void HttpClients_FindEveryRouteAndField(string release) => Report.None(
        ReleasedHttp.Missing(
            Repository.ReadText($"{Folder}/{release}/openapi.v1.json"),
            Repository.ReadText("tests/Server.Tests/Approved/openapi.v1.json"))
            .Except(Withdrawn()));

    [Theory]
    [InlineData("{'a':{'f':{}},'b':{'f':{}}}", "{'a':{'f':{}},'b':{}}", "http /b/f")]
    [InlineData("{'properties':{'title':{}}}", "{'properties':{}}", "http /properties/title")]
    [InlineData("{'ABody':{}}", "{'ABody':{'required':['f']}}", "http /ABody/required: f is new")]
    [InlineData("{'f':{'minimum':0}}", "{'f':{'minimum':1}}", "http /f/minimum: 0")]
    public void Route_ThatLacksAFieldOrNeedsMore_IsNamed(string released, string now, string expected) =>
        Report.Some(ReleasedHttp.Missing(released.Replace('\'', '"'), now.Replace('\'', '"')), expected);

    [Theory]
    [InlineData("# A\n\nclass N.B\n    public int C { get; }\n", "N.B: public int D(string)")]
    [InlineData("# A\n\nclass N.X\n", "N.B is gone")]
    [InlineData("# A\n\nenum N.B\n    public int D(string)\n", "N.B is gone, or no class any more")]
    [InlineData("# E\n\nclass N.B\n    public int D(string)\n", "N.B moved from A to E without a forward")]
    public void Api_ThatLacksSomething_NamesIt(string later, string expected) => Report.Some(
        new ReleasedApi(["# A\n\nclass N.B\n    public int D(string e = null)\n"]).MissingIn(new([later]), []),
        expected);

    [Theory]
    [InlineData("# A\n\nsealed class N.B\n    public int D(string f)\n    public int G { get; }\n")]
    [InlineData("# A\nforwards N.B\n", "# E\n\nclass N.B\n    public int D(string e)\n")]
    public void Api_ThatGrewOrMoved_LacksNothing(params string[] later) => Report.None(
        new ReleasedApi(["# A\n\nclass N.B\n    public int D(string e = null)\n"]).MissingIn(new(later), []));

    [Fact]
    public void Property_MayGainASetter_ButNotLoseOne()
    {
        var readOnly = new ReleasedApi(["# A\n\nclass N.B\n    public int C { get; }\n"]);
        var settable = new ReleasedApi(["# A\n\nclass N.B\n    public int C { get; init; }\n"]);

        Report.None(readOnly.MissingIn(settable, []));
        Report.Some(settable.MissingIn(readOnly, []), "N.B: public int C");
    }

    /// <summary>An exemption that also covered a member of today would let it go unnoticed later.</summary>
    [Fact]
    public void Withdrawn_CoversNothingThatStillExists()
    {
        var today = Read("tests/Architecture.Tests/Approved");
        var withdrawn = Withdrawn();

        Report.None(
            today.AllMembers.Where(name => withdrawn.Any(start => name.StartsWith(start, StringComparison.Ordinal))),
            "Name only the members that are gone.");
    }

    private static ReleasedApi Read(string folder) =>
        new(Directory.GetFiles(Repository.FullPath(folder), "LockActors.*.txt").Select(File.ReadAllText));

    private static IReadOnlyCollection<string> Withdrawn() =>
    [
        .. Repository.ReadText($"{Folder}/withdrawn.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(static line => !line.StartsWith('#')),
    ];
}
