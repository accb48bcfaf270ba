using System.Net;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Server.Tests.Security;

/// <summary>Logins that fail because of what stands between the browser and the server. The page says what to
/// change.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LoginProblemTests
{
    private readonly Keys _keys = new();

    /// <summary>What a proxy does that passes on too little looks the same, so the page names the header.</summary>
    [Theory]
    [InlineData("http://locks.example", "must send the header Host as")]
    [InlineData("https://locks.example", "must send the headers Host and X-Forwarded-Proto as")]
    [InlineData("https://SERVER", "must send the header X-Forwarded-Proto as")]
    [InlineData("null", "must keep the header Referrer-Policy")]
    public async Task Login_ThroughAProxyThatKeepsNoHeaders_IsAPageThatNamesTheHeader(string origin, string expected)
    {
        await using var server = await RunningServer.StartAsync(settings: _keys.Settings);
        origin = origin.Replace("SERVER", server.Address.Authority, StringComparison.Ordinal);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/login")
        {
            Content = new FormUrlEncodedContent([new("key", _keys.Admin)]),
        };
        request.Headers.Add("Accept", "text/html");
        request.Headers.Add("Origin", origin);

        using var login = await server.Http.SendAsync(request);

        Assert.Equal(
            (HttpStatusCode.Forbidden, "text/html"), (login.StatusCode, login.Content.Headers.ContentType?.MediaType));
        Assert.Contains(expected, await login.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var change = await Keys.SendAsync(
            server, _keys.Admin, "DELETE", "/v1/locks/k", null, ("Origin", origin));
        Assert.Contains(expected, await change.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Login_WithoutAProblem_LogsNoWarning()
    {
        using var log = new LogLines(LogLevel.Warning);
        await using var server = await RunningServer.StartAsync(
            settings: _keys.Settings, services: services => services.AddSingleton<ILoggerProvider>(log));
        using var browser = new Browser(server.Address);

        using var login = await browser.LogInAsync(_keys.Reader);
        using var session = await browser.GetAsync("/v1/session");

        Assert.Equal((HttpStatusCode.Found, HttpStatusCode.OK), (login.StatusCode, session.StatusCode));
        Assert.Empty(log.All);
    }

    /// <summary>As when a proxy sends each request to the next server.</summary>
    [Fact]
    public async Task Login_OnOneOfTwoServersWithoutCommonKeys_IsExplainedByBoth()
    {
        await using var first = await RunningServer.StartAsync(settings: _keys.Settings);
        await using var second = await RunningServer.StartAsync(settings: _keys.Settings);
        using var browser = new Browser(first.Address);
        using var login = await browser.LogInAsync(_keys.Reader);

        Assert.Contains(
            "You are logged in. If you are still asked", await AskedAgainAsync(first), StringComparison.Ordinal);
        Assert.Contains("another server handled it", await AskedAgainAsync(second), StringComparison.Ordinal);

        async Task<string> AskedAgainAsync(RunningServer server)
        {
            using var page = await Keys.SendAsync(server, null, "GET", "/login", null, ("Cookie", browser.Cookies));
            var text = await page.Content.ReadAsStringAsync();
            Assert.Contains("the same session keys (Auth:SessionKeys)", text, StringComparison.Ordinal);
            return text;
        }
    }
}
