using System.Runtime.Versioning;

namespace LockActors.Cli.Tests;

/// <summary>Scripts that lockctl run is given, as editors of any system save them.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ScriptTests(SharedServer shared) : IClassFixture<SharedServer>, IDisposable
{
    private const UnixFileMode Executable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _script = Path.GetTempFileName();

    public void Dispose() => File.Delete(_script);

    /// <summary>As with env, timeout and flock.</summary>
    [Fact]
    public async Task Script_WithoutAnInterpreter_IsRunByTheShell()
    {
        Write("echo \"$1 under $LOCK_KEY\"; exit 3\n", Executable);

        var result = await Started.LockCtlAsync(shared.Server.Address, "run", "script", "--", _script, "a b");

        Assert.Equal((3, "a b under script\n", ""), result);
    }

    [Theory]
    [InlineData("#!/bin/sh\r\necho a\r\n", @"it has Windows line endings (CR LF), so '/bin/sh' is not found; sed -i")]
    [InlineData("#!/usr/bin/env bash\r\necho a\r\n", "it has Windows line endings (CR LF), so 'bash' is not found")]
    [InlineData("#! /no/such/python -u\n", "its first line names '/no/such/python', which does not exist")]
    [InlineData("\ufeff#!/bin/sh\necho a\n", "there is a byte-order mark before its '#!'; save it without one")]
    public async Task Script_ThatCannotBeRun_IsToldBeforeTheWait(string text, string problem)
    {
        Write(text, Executable);

        var (code, _, error) = await Called.LockCtlAsync("http://127.0.0.1:1", "run", "k", "--", _script);

        Assert.Equal(ExitCodes.CannotExecute, code);
        Assert.StartsWith($"lockctl: {_script}: {problem}", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Script_ThatIsNotExecutable_IsToldWithWhatHelps()
    {
        Write("#!/bin/sh\n", UnixFileMode.UserRead | UnixFileMode.UserWrite);

        var (code, _, error) = await Called.LockCtlAsync("http://127.0.0.1:1", "run", "k", "--", _script);

        Assert.Equal(ExitCodes.CannotExecute, code);
        Assert.Equal(
            $"lockctl: {_script}: permission denied: it is not executable; run chmod +x {_script}\n", error);
    }

    private void Write(string text, UnixFileMode mode)
    {
        File.WriteAllText(_script, text);
        File.SetUnixFileMode(_script, mode);
    }
}
