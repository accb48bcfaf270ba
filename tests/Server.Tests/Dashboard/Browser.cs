using LockActors.TestKit;
using Microsoft.Playwright;

namespace LockActors.Server.Tests.Dashboard;

/// <summary>One Chromium for all page tests, and its pages that no test has open. A new window costs a second of
/// processor time, most of it for what stands around the page, so tests share one and leave it as they found
/// it.</summary>
public sealed class Browser : IAsyncLifetime
{
    /// <summary>How long a page may take to show what a test expects; a busy machine takes its time.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private IPlaywright? _playwright;
    private readonly Stack<IPage> _idle = new();
    private IBrowser? _browser;
    private IBrowserContext? _shared;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        if (Chromium.ExecutablePath is not { } path)
        {
            return;
        }

        Assertions.SetDefaultExpectTimeout((float)Patience.TotalMilliseconds);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = path,
            Args = Chromium.Arguments,
            Timeout = (float)Patience.TotalMilliseconds,

            // With scrollbars that take their place, as on a desk.
            IgnoreDefaultArgs = ["--hide-scrollbars"],
        });
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await (_browser?.CloseAsync() ?? Task.CompletedTask);
        _playwright?.Dispose();
    }

    /// <summary>Takes a page that shows nothing and has no session.</summary>
    internal async Task<IPage> TakePageAsync()
    {
        _shared ??= await NewWindowAsync();
        if (!_idle.TryPop(out var page))
        {
            return await _shared.NewPageAsync();
        }

        // Behind another one it would hardly be painted, and a click waits for that.
        await page.BringToFrontAsync();
        return page;
    }

    /// <summary>Takes a page back, without what its test left in it.</summary>
    internal async Task ReturnPageAsync(IPage page)
    {
        await page.UnrouteAllAsync();
        await page.EvaluateAsync("() => { try { localStorage.clear(); sessionStorage.clear(); } catch { } }");
        await page.GotoAsync("about:blank");
        _idle.Push(page);

        // All pages share the cookies, and a page that is still open needs its session.
        if (_idle.Count == page.Context.Pages.Count)
        {
            await page.Context.ClearCookiesAsync();
        }
    }

    /// <summary>Opens a window of its own, for a test that changes more than a page can give back.</summary>
    internal async Task<IBrowserContext> NewWindowAsync()
    {
        var window = await _browser!.NewContextAsync(new BrowserNewContextOptions { Locale = "en-GB" });
        window.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        return window;
    }
}
