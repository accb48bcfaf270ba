using Xunit;

namespace LockActors.TestKit;

/// <summary>A theory that needs nginx; it counts as skipped where there is none.</summary>
public sealed class NginxTheoryAttribute : TheoryAttribute
{
    public NginxTheoryAttribute() => Skip = NginxServer.WhyMissing;
}
