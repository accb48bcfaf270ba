using LockActors.Server.Tests.Embedding;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace LockActors.Server.Tests.Dashboard;

/// <summary>The dashboard behind the cookie login of the application that hosts it.</summary>
[Collection(PageCollection.Name)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SignInPageTests(Browser browser)
{
    private const string LockPage = "#/locks/held";

    [ChromiumFact]
    public async Task Administrator_ReturnsFromTheLoginToTheLink_AndRevokesByName()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader admin");
        Assert.Equal(new Uri(app.Address, $"/locks/{LockPage}").ToString(), open.Page.Url);
        await open.Expect("#who").ToHaveTextAsync("ann (admin)");
        await open.Expect("#logout").ToBeHiddenAsync();

        await open.Find("#revoke").ClickAsync();
        await open.Find("#reason").FillAsync("stuck");
        await open.Find("#confirm").ClickAsync();

        await open.Expect("#state").ToHaveTextAsync("Free");
        await open.Expect("[data-kind=revoked]").ToContainTextAsync("ann");
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Reader_SeesNoRevokeButton()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader");
        await open.Expect("#who").ToHaveTextAsync("ann (read)");

        await open.Expect("button:visible:has-text('Revoke')").ToHaveCountAsync(0);
        await open.GoAsync("#/locks");
        await open.Expect(".lock-row").ToContainTextAsync("held");
        await open.Expect("button:visible:has-text('Revoke')").ToHaveCountAsync(0);
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Page_WhoseSignInExpires_SaysSo_AndReturnsAfterTheLogin()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader");

        app.Clock.StepWall(LoginApp.SignInTime * 2);

        await open.Expect("#banner").ToContainTextAsync("Your sign-in has expired");
        await open.Expect("#connection").ToHaveTextAsync("Signed out");
        await open.Find("#sign-in").ClickAsync();
        await SignInAsync(open, "reader");
        await open.Expect("#banner").ToBeHiddenAsync();
    }

    [ChromiumFact]
    public async Task EventsPage_WhoseUserSignsOutElsewhere_ClosesItsStream_AndAsksOnlyForTheSession()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader");
        await open.GoAsync("#/events");

        await open.Page.Context.ClearCookiesAsync();
        await open.Expect("#connection").ToHaveTextAsync("Signed out");
        await app.TakeAsync("secret");
        await open.Page.WaitForRequestAsync("**/v1/session");
        await open.Expect("main").Not.ToContainTextAsync("secret");
        await open.Find("nav [data-page=locks]").ClickAsync();

        Assert.EndsWith("/v1/session", (await open.Page.WaitForRequestAsync("**/v1/**")).Url);
    }

    [ChromiumFact]
    public async Task Page_AfterAnotherUserHasSignedIn_ShowsThatUser()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader admin");
        await open.Page.Context.ClearCookiesAsync();
        await open.Expect("#connection").ToHaveTextAsync("Signed out");

        await UseCookieAsync(open, app, "bob");

        await open.Expect("#who").ToHaveTextAsync("bob (read)");
        await open.IsLiveAsync();
        await open.Expect("#revoke").ToBeHiddenAsync();
    }

    [ChromiumFact]
    public async Task EventsPage_AfterAUserWhoMayNotReadHasSignedIn_IsLeft()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader");
        await open.GoAsync("#/events");

        var refusal = open.Page.WaitForRequestAsync("**/Account/AccessDenied*");
        await UseCookieAsync(open, app, "bob", roles: "");

        Assert.True((await refusal).IsNavigationRequest);
    }

    [ChromiumFact]
    public async Task KeyLogin_LeadsThroughTheApplicationsLoginToTheLink()
    {
        await using var app = await LoginApp.StartAsync(
            SignInTests.RequireRoles, static server => server.Keys = new Keys().Entries);
        await using var open = await OpenPage.NewAsync(browser, new Uri(app.Address, "/locks/"), inOwnWindow: true);
        await open.AskForAsync($"login{LockPage}");

        await open.Find("a").ClickAsync();
        await SignInAsync(open, "reader");

        Assert.EndsWith(LockPage, open.Page.Url);
    }

    [ChromiumFact]
    public async Task Page_WhoseCookieOutlastsItsStream_ReconnectsWithoutAnAlarm()
    {
        // The cookie's own clock stands still, so it stays valid as a renewed one does.
        await using var app = await LoginApp.StartAsync(
            SignInTests.RequireRoles,
            services: static services => services.PostConfigure<CookieAuthenticationOptions>(
                LoginApp.Cookies, static cookie => cookie.TimeProvider = new ManualWallClock()));
        await using var open = await OpenAsync(app, "reader");
        app.Clock.StepWall(LoginApp.SignInTime * 0.75);

        // The page's timers never fire, so that a busy machine does not make the reconnect late. Playwright's clock
        // pauses only after a jump, which would time out a request that is under way.
        await open.Page.EvaluateAsync("() => { window.setTimeout = () => 0; }");
        await open.Page.EvaluateAsync(
            "new MutationObserver(() => window.alarmed = true).observe(banner, { attributes: true })");
        var stream = open.Page.WaitForResponseAsync("**/v1/events*");
        app.Clock.StepWall(LoginApp.SignInTime * 0.5);
        await app.TakeAsync("wakes the stream");

        Assert.Equal(200, (await stream).Status);
        Assert.False(await open.Page.EvaluateAsync<bool>("window.alarmed === true"));
    }

    [ChromiumFact]
    public async Task Header_WithALongName_FitsEveryWidth()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var open = await OpenAsync(app, "reader", "annemarie.schmidt-wolkenstein@operations.example.com");
        await open.Expect("#who").ToContainTextAsync("annemarie");

        foreach (var width in new[] { 360, 768, 900, 1024 })
        {
            await open.ResizeAsync(width);
            await open.FitsAsync();
        }
    }

    [ChromiumFact]
    public async Task OtherSite_WhoseRequestsCarryTheCookie_TakesNoLock()
    {
        await using var app = await LoginApp.StartAsync(SignInTests.RequireRoles);
        await using var other = await EmbeddingApp.StartAsync(endpoints => endpoints.MapGet("/", () => Results.Content(
            $"""<form method="post" action="{app.Address}locks/v1/locks/free/acquire"><button>Win</button></form>""",
            "text/html")));
        await using var open = await OpenAsync(app, "reader locker admin");
        await open.Page.GotoAsync($"http://localhost:{other.Address.Port}/");

        var response = await open.Page.RunAndWaitForResponseAsync(
            () => open.Find("button").ClickAsync(), static response => response.Url.Contains("/acquire"));

        Assert.Contains("Cookies=", await response.Request.HeaderValueAsync("Cookie"));
        Assert.Equal(403, response.Status);
        Assert.Equal(LockState.Free, (await app.Locks.GetAsync("free")).State);
    }

    /// <summary>Signs a user in, as another tab would.</summary>
    private static async Task UseCookieAsync(OpenPage open, LoginApp app, string name, string roles = "reader")
    {
        var cookie = (await app.SignInAsync(name, roles)).Value.Split('=', 2);
        await open.Page.Context.AddCookiesAsync(
            [new() { Name = cookie[0], Value = cookie[1], Domain = app.Address.Host, Path = "/" }]);
    }

    private static async Task SignInAsync(OpenPage open, string roles, string name = "ann")
    {
        await open.Page.GetByLabel("Name").FillAsync(name);
        await open.Page.GetByLabel("Roles").FillAsync(roles);
        await open.Page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();
        await open.IsLiveAsync();
        await open.Expect("#holder").ToHaveTextAsync("worker");
    }

    private async Task<OpenPage> OpenAsync(LoginApp app, string roles, string name = "ann")
    {
        var open = await OpenPage.NewAsync(browser, new Uri(app.Address, "/locks/"), inOwnWindow: true);
        await open.Page.GotoAsync($"{app.Address}locks/{LockPage}", new() { WaitUntil = WaitUntilState.Commit });
        await SignInAsync(open, roles, name);
        return open;
    }
}
