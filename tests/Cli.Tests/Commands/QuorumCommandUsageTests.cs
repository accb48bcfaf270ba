namespace LockActors.Cli.Tests;

/// <summary>The command lines of <c>lockctl init</c> and <c>lockctl wait</c>, and other command lines that contain
/// these words.</summary>
public sealed class QuorumCommandUsageTests
{
    [Theory]
    [InlineData("", "name all of them with --store")]
    [InlineData("--server http://127.0.0.1:1", "name all of them with --store")]
    [InlineData("--server http://127.0.0.1:1 --key-prefix a:", "--key-prefix needs --store")]
    [InlineData("--store redis://:hush@127.0.0.1:1", "--store names one Redis")]
    [InlineData("--store absent/locks.db", "--store names a file")]
    public async Task Command_WithoutAQuorum_IsAUsageError(string options, string message)
    {
        foreach (var command in new[] { "init", "wait" })
        {
            var told = await Called.LockCtlAsync(
                null, [command, .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

            Assert.Equal((ExitCodes.Usage, ""), (told.Code, told.Output));
            Assert.Contains(message, told.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("hush", told.Error, StringComparison.Ordinal);
        }
    }

    /// <summary>These worked with release 0.7.</summary>
    [Theory]
    [InlineData("show WORD", "show", "WORD")]
    [InlineData("run WORD WORD WORD", "run", "WORD WORD WORD")]
    [InlineData("run k WORD --timeout 5", "run", "k WORD --timeout 5")]
    [InlineData("run k --and WORD --holder WORD -- WORD", "run", "k WORD")]
    [InlineData("--store WORD ls", "ls", "")]
    [InlineData("--store a.db --store WORD ls", "ls", "")]
    [InlineData("--key-prefix WORD --store a:1 show WORD", "show", "WORD")]
    [InlineData("--json show WORD", "show", "WORD")]
    [InlineData("ls --prefix WORD", "ls", "")]
    public void Parse_WithACommandNameAsAValue_TakesItAsThatValue(string line, string command, string arguments)
    {
        foreach (var word in new[] { "init", "wait" })
        {
            var parsed = ArgumentParser.Parse(LockCtl.CreateRoot(new Session()), Fill(line).Split(' '));

            var result = parsed.CommandResult;
            var values = result.Command.Arguments.SelectMany(one => result.GetResult(one)?.Tokens ?? []);
            Assert.Empty(UsageHints.Explain(parsed));
            Assert.Equal((command, Fill(arguments)), (result.Command.Name, string.Join(' ', values)));

            string Fill(string text) => text.Replace("WORD", word, StringComparison.Ordinal);
        }
    }
}
