using LockActors.TestKit;

namespace LockActors.Server.Tests.Dashboard;

/// <summary>A fact that runs only when <c>LOCKACTORS_PICTURES_OF</c> has the address of a running demo.</summary>
public sealed class PicturesFactAttribute : FactAttribute
{
    private const string Variable = "LOCKACTORS_PICTURES_OF";

    public PicturesFactAttribute() =>
        Skip = Server is null ? $"it takes the pictures of the manual, and needs {Variable}" : Chromium.WhyMissing;

    internal static Uri? Server =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } address ? new Uri(address) : null;
}
