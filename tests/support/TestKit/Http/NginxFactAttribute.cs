using Xunit;

namespace LockActors.TestKit;

/// <summary>A fact that needs nginx; it counts as skipped where there is none.</summary>
public sealed class NginxFactAttribute : FactAttribute
{
    public NginxFactAttribute() => Skip = NginxServer.WhyMissing;

    /// <summary>Whether it needs a Chromium browser as well.</summary>
    public bool WithChromium
    {
        get => Skip == Chromium.WhyMissing;
        set => Skip ??= value ? Chromium.WhyMissing : null;
    }
}
