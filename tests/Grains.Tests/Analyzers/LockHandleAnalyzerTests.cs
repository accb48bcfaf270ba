using LockActors.TestKit;
using Microsoft.CodeAnalysis;

namespace LockActors.Grains.Tests;

[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LockHandleAnalyzerTests
{
    private const string Acquire = "await grain.AcquireAsync()";
    private const string Try = "await grain.TryAcquireAsync()";
    private const string Resume = "await locks.TryResumeAsync(saved)";
    private const string Expect = "await Xunit.Assert.ThrowsAsync<LockTimeoutException>";

    [Theory]
    [InlineData($"await using var h = {Try}; await WorkAsync();")]
    [InlineData($"await using ({Try}) await WorkAsync();")]
    [InlineData($"{Try};")]
    [InlineData($"var h = {Try}; await WorkAsync(); await h!.DisposeAsync();")]
    [InlineData($"await using var h = {Resume}.ConfigureAwait(false); await WorkAsync();")]
    [InlineData($"var h = {Resume}; await h!.ReleaseAsync();")]
    [InlineData("await using var set = await locks.TryAcquireAllAsync(new LockKey[] { \"a\", \"b\" });")]
    public Task Try_ThatIsNeverChecked_IsReported(string code) =>
        AssertSuggestsAsync(code, "LOCKACTORS003", "returns null");

    [Theory]
    [InlineData($"var h = {Try}; try {{ await WorkAsync(); }} finally {{ if (h != null) await h.DisposeAsync(); }}")]
    [InlineData($"var h = {Try}; await WorkAsync(); if (h is not null) {{ await h.ReleaseAsync(); }}")]
    [InlineData($"var h = {Try}; await WorkAsync(); if (h is {{ }} held) await held.DisposeAsync();")]
    [InlineData($"var h = {Try}; await WorkAsync(); if (h is null) return; await h.DisposeAsync();")]
    [InlineData($"var h = {Try}; await WorkAsync(); await (h?.DisposeAsync() ?? default);")]
    [InlineData($"var h = {Resume}; await WorkAsync(); if (h != null) await h.ReleaseAsync().ConfigureAwait(false);")]
    public Task Try_ThatIsCheckedOnlyForItsDisposal_IsReported(string code) =>
        AssertSuggestsAsync(code, "LOCKACTORS003", "returns null");

    [Theory]
    [InlineData($"await using var h = {Resume};")]
    [InlineData($"await using var h = {Resume}; saved = null; await WriteStateAsync();")]
    [InlineData($"await using ({Resume}) {{ }} await WorkAsync();")]
    [InlineData($"var h = {Resume}; await using (h) {{ }} await WorkAsync();")]
    [InlineData($"var h = {Resume}; if (h is not null) await h.ReleaseAsync(); await WorkAsync();")]
    public async Task Resume_ThatIsOnlyReleased_IsNotReported(string code) =>
        Assert.Empty(await AnalyzedCode.CompileAsync(code));

    [Theory]
    [InlineData($"{Expect}(async () => {Acquire});")]
    [InlineData($"{Expect}(async () => {{ await WorkAsync(); {Try}; }});")]
    [InlineData($"{Expect}(async () => await kept.TryUpgradeAsync());")]
    [InlineData($"Func<Task> act = async () => {Acquire}; {Expect}(act);")]
    [InlineData($"async Task ActAsync() => {Acquire}; {Expect}(ActAsync);")]
    [InlineData($"await Xunit.Record.ExceptionAsync(async () => {Acquire});")]
    [InlineData($"try {{ {Acquire}; Xunit.Assert.Fail(); }} catch (LockTimeoutException) {{ }}")]
    public async Task Acquire_ThatATestExpectsToThrow_IsNotReported(string code) =>
        Assert.Empty(await AnalyzedCode.CompileAsync(code));

    [Theory]
    [InlineData("var h = grain.AcquireAsync(); await WorkAsync();")]
    [InlineData("_ = locks.TryAcquireAsync(\"k\"); await WorkAsync();")]
    [InlineData("using var h = grain.AcquireAsync().AsTask(); await WorkAsync();")]
    public Task Acquire_ThatIsNotAwaited_IsReported(string code) =>
        AssertSuggestsAsync(code, "LOCKACTORS005", "not awaited");

    [Theory]
    [InlineData($"{Acquire};")]
    [InlineData($"var h = {Acquire}; await WorkAsync(h.Token); await h.FenceAsync(null);")]
    [InlineData($"Func<Task> take = async () => {Acquire}; await take(); await WorkAsync();")]
    [InlineData($"try {{ {Acquire}; await WorkAsync(); }} catch (LockTimeoutException) {{ }}")]
    [InlineData($"{Expect}(async () => {{ {Acquire}; await WorkAsync(); }});")]
    [InlineData($"ILockHandle h; h = {Acquire}; await h.RenewAsync();")]
    [InlineData($"if ({Try} != null) await WorkAsync();")]
    [InlineData($"var h = {Try}; if (h is null) return; await WorkAsync();")]
    public Task Handle_ThatIsNeitherDisposedOfNorKept_IsReported(string code) =>
        AssertSuggestsAsync(code, "LOCKACTORS005", "neither disposed of nor kept");

    [Theory]
    [InlineData($"await using var h = {Acquire}; saved = await h.SaveAsync(); await WriteStateAsync();")]
    [InlineData($"await using (var h = {Acquire}) {{ saved = await h.SaveAsync(); }} await WorkAsync();")]
    [InlineData($"var h = {Acquire}; saved = await h.SaveAsync(); await h.DisposeAsync();")]
    public Task Handle_ThatIsDisposedOfRightAfterItsSave_IsReported(string code) =>
        AssertSuggestsAsync(code, "LOCKACTORS005", "DetachAsync");

    [Theory]
    [InlineData($"await using var h = {Try}; if (h is null) return;")]
    [InlineData($"await using var h = {Try}; if (h?.IsHeld == true) await WorkAsync();")]
    [InlineData($"var h = {Try}; if (h != null) {{ await WorkAsync(); await h.DisposeAsync(); }}")]
    [InlineData($"var h = {Try}; await WorkAsync(); if (h is null) return; await WorkAsync(); await h.DisposeAsync();")]
    [InlineData($"var h = {Try}; await WorkAsync(h != null); if (h != null) await h.DisposeAsync();")]
    [InlineData($"await using var h = {Try}; await WorkAsync(); if (h is null) return;")]
    [InlineData($"var h = {Try}; if (h != null) await h.DisposeAsync(); await WorkAsync();")]
    [InlineData($"await using var h = {Try} ?? throw new Exception();")]
    [InlineData($"if ({Try} is {{ }} h) await using (h) await WorkAsync();")]
    [InlineData($"await using ({Acquire}) await WorkAsync();")]
    [InlineData($"var h = {Acquire}; await using (h.ConfigureAwait(false)) await WorkAsync();")]
    [InlineData($"var h = {Acquire}; try {{ await WorkAsync(); }} finally {{ await h.ReleaseAsync(); }}")]
    [InlineData($"kept = {Try};")]
    [InlineData($"kept ??= {Acquire};")]
    [InlineData($"var h = {Acquire}; await WorkAsync(h);")]
    [InlineData("var task = grain.AcquireAsync(); await using var h = await task;")]
    [InlineData("await WorkAsync(() => grain.AcquireAsync());")]
    [InlineData($"saved = await ({Acquire}).DetachAsync();")]
    [InlineData($"await using var h = {Acquire}; saved = await h.DetachAsync(); await WriteStateAsync();")]
    [InlineData($"await using var h = {Acquire}; saved = await h.SaveAsync(); await WorkAsync();")]
    [InlineData($"await using var h = {Acquire}; await WorkAsync(await h.SaveAsync());")]
    [InlineData($"var h = {Acquire}; saved = await h.SaveAsync(); if (saved is null) await h.DisposeAsync();")]
    [InlineData("if ((await grain.AcquireAsync(new AcquireCall())).IsGranted && await kept.TryUpgradeAsync()) return;")]
    public async Task Code_ThatIsRight_IsNotReported(string code) =>
        Assert.Empty(await AnalyzedCode.CompileAsync(code));

    private static async Task AssertSuggestsAsync(string code, string id, string text)
    {
        var found = Assert.Single(await AnalyzedCode.CompileAsync(code));

        Assert.Equal((id, DiagnosticSeverity.Info), (found.Id, found.Severity));
        Assert.Contains(text, $"{found}", StringComparison.Ordinal);
    }
}
