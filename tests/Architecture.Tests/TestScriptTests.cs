namespace LockActors.Architecture.Tests;

/// <summary>How test.sh counts the result of a test project.</summary>
public sealed class TestScriptTests : IDisposable
{
    /// <summary>Replaces <c>dotnet test</c> with a function that reports two tests, and returns an exit code.</summary>
    private const string Script = """
        artifacts=$1 good=$2 exit_code=$3
        source eng/tests.sh
        test_project() {
          echo "<Counters total=\"2\" executed=\"2\" passed=\"$good\" />" >"$results/Some.trx"
          return "$exit_code"
        }
        mkdir -p "$results/running"
        run_project Some 1 ""
        count_tests
        finish
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockactors-results-");

    public void Dispose() => _folder.Delete(recursive: true);

    [ProgramFact("bash")]
    public void Run_WhoseTestsPass_Passes() =>
        Assert.Equal((0, "2 passed, 0 failed, 0 skipped"), Run(passed: 2, exitCode: 0));

    [ProgramFact("bash")]
    public void Run_WithAFailedTest_CountsItOnce() =>
        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), Run(passed: 1, exitCode: 1));

    /// <summary>After a hang or a crash, the results list only the tests that had ended.</summary>
    [ProgramFact("bash")]
    public void Run_ThatWasAborted_Fails() =>
        Assert.Equal((1, "2 passed, 1 failed, 0 skipped"), Run(passed: 2, exitCode: 1));

    private (int Code, string LastLine) Run(int passed, int exitCode)
    {
        var (code, output) = Programs.Run("bash", ["-c", Script, "test", _folder.FullName, $"{passed}", $"{exitCode}"]);
        return (code, output.TrimEnd().Split('\n')[^1]);
    }
}
