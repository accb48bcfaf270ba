using System.Text.Encodings.Web;
using LockActors.Server.Requests;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>The login page, which asks for an API key. It also works without scripts, and then leads to the dashboard's
/// start page.</summary>
internal static class LoginPage
{
    public const string StylePath = "/login.css";

    /// <summary>The field that tells this page's form from one of the application's own.</summary>
    public const string Marker = "fromLoginPage";

    private const string SignInLink = """<p><a href="./">Sign in to the application instead</a></p>""";

    public const string Style = """
        :root { color-scheme: light dark; --ink: #1b2330; --paper: #f5f6f8; --card: #fff; --line: #cfd5de;
          --go: #1f5fbf; }
        @media (prefers-color-scheme: dark) {
          :root { --ink: #e6e9ee; --paper: #12161c; --card: #1b212a; --line: #39424f; --go: #6ea8ff; }
        }
        body { margin: 0; min-height: 100vh; display: grid; place-items: center; background: var(--paper);
          color: var(--ink); font: 16px/1.5 system-ui, sans-serif; }
        main { width: min(24rem, calc(100vw - 2rem)); padding: 2rem; background: var(--card); box-sizing: border-box;
          border: 1px solid var(--line); border-radius: .5rem; }
        h1 { margin: 0 0 1rem; font-size: 1.25rem; }
        label, input, button { display: block; width: 100%; box-sizing: border-box; font: inherit; }
        input { margin: .25rem 0 1rem; padding: .5rem; border: 1px solid var(--line); border-radius: .25rem;
          background: var(--paper); color: inherit; }
        button { padding: .5rem; border: 0; border-radius: .25rem; background: var(--go); color: var(--card); }
        a { color: var(--go); }
        :focus-visible { outline: 2px solid var(--go); outline-offset: 2px; }
        [role=alert]:not(:empty) { margin: 0 0 1rem; padding: .5rem; border-left: 4px solid #c62828; }
        """;

    /// <summary>Whether the client accepts HTML, as browsers do.</summary>
    public static bool IsFor(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);

    /// <summary>Tells a browser why it cannot use a server that has no login.</summary>
    public static Task WriteRefusalAsync(HttpContext context, ApiError refusal)
    {
        SecurityHeaders.Add(context);
        context.Response.StatusCode = refusal.Status;
        context.Response.ContentType = "text/html; charset=utf-8";
        var root = HtmlEncoder.Default.Encode(ServerPathPrefix.RelativeRootOf(context));
        return context.Response.WriteAsync($"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>LockActors: access denied</title>
            <link rel="stylesheet" href="{root}{StylePath[1..]}">
            </head>
            <body>
            <main>
            <h1>LockActors</h1>
            <p role="alert">{HtmlEncoder.Default.Encode(refusal.Detail)}</p>
            </main>
            </body>
            </html>
            """);
    }

    /// <summary>Renders the page.</summary>
    /// <param name="returnUrl">The HTML-encoded URL to return to.</param>
    /// <param name="error">The HTML-encoded error message.</param>
    /// <param name="offersSignIn">Whether the application has a login for the dashboard too.</param>
    public static string Of(string returnUrl, string error, bool offersSignIn) => $"""
        <!doctype html>
        <html lang="en">
        <head>
          <meta charset="utf-8">
          <meta name="viewport" content="width=device-width, initial-scale=1">
          <meta name="referrer" content="same-origin">
          <title>LockActors: log in</title>
          <link rel="icon" href="app/favicon.svg" type="image/svg+xml">
          <link rel="stylesheet" href="{StylePath[1..]}">
          <script type="module" src="app/js/login.js"></script>
        </head>
        <body>
          <main>
            <h1>LockActors</h1>
            <p id="problem" role="alert">{error}</p>
            <form method="post" action="{ApiKeyHandler.LoginPath[1..]}">
              <input type="hidden" name="returnUrl" value="{returnUrl}">
              <input type="hidden" name="{Marker}" value="true">
              <label for="key">API key</label>
              <input id="key" name="key" type="password" autocomplete="current-password" required autofocus
                aria-describedby="problem">
              <button type="submit">Log in</button>
            </form>{(offersSignIn ? SignInLink : "")}
          </main>
        </body>
        </html>
        """;
}
