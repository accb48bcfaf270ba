namespace LockActors.TestKit;

/// <summary>The browser that page tests drive, and how to start it in a closed network.</summary>
public static class Chromium
{
    /// <summary>The browser's full path; null when there is none on PATH.</summary>
    public static string? ExecutablePath { get; } = Executables.Find("chromium", "chromium-browser", "google-chrome");

    /// <summary>Why page tests are skipped; null when they run.</summary>
    public static string? WhyMissing => ExecutablePath is null ? "chromium is not on PATH" : null;

    /// <summary>Start-up arguments: no sandbox (tests may run as root), no calls home, and one process for all pages,
    /// because to start one takes longer than what most tests do in it.</summary>
    public static IReadOnlyList<string> Arguments { get; } =
    [
        "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
        "--disable-background-networking", "--disable-component-update", "--disable-sync",
        "--renderer-process-limit=1", "--disable-site-isolation-trials",
        $"--disable-features={string.Join(',', Unneeded)}",
    ];

    /// <summary>A process in reserve, and what drivers of browsers turn off: of several such lists the last
    /// counts.</summary>
    private static string[] Unneeded =>
    [
        "SpareRendererForSitePerProcess", "DestroyProfileOnBrowserClose", "GlobalMediaControls", "HttpsUpgrades",
        "MediaRouter", "DialMediaRouteProvider", "NetworkTimeServiceQuerying", "OptimizationHints", "PaintHolding",
        "ThirdPartyStoragePartitioning", "Translate",
    ];
}
