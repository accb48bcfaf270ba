using System.ComponentModel;
using Microsoft.CodeAnalysis;

namespace LockActors.Architecture.Tests;

/// <summary>Types that are public only for our own packages are hidden from IntelliSense. Each case lists the types
/// that applications need, so a new public type must be either hidden or listed.</summary>
public sealed class HiddenTypesTests
{
    [Theory]
    [InlineData("Engine", "LockActors", "RestoredLease StoreEffect StoreRefusal StoreRefusalKind StoreVerb")]
    [InlineData("Abstractions", "LockActors.Wire", "ApiKeyEntry ApiRole")]
    [InlineData(
        "Actors",
        "",
        "ILeaseStore ILeaseStoreHealth LeaseStoreServices LocalLockOptions LocalLockService LocalLockServiceExtensions "
        + "LockAudit NoLeaseStore StoreOutcome StoreReply StoredState")]
    public void IntelliSense_ShowsOnlyTheTypesForApplications(string library, string prefix, string expected)
    {
        var shown = PublicApi.Types(PublicApi.Read(library))
            .Where(type => type.ToDisplayString().StartsWith(prefix, StringComparison.Ordinal) && !IsHidden(type));

        Assert.Equal(expected.Split(' '), shown.Select(static type => type.Name).Order(StringComparer.Ordinal));
    }

    private static bool IsHidden(INamedTypeSymbol type) => type.GetAttributes().Any(static attribute => attribute is
    {
        AttributeClass.Name: nameof(EditorBrowsableAttribute),
        ConstructorArguments: [{ Value: (int)EditorBrowsableState.Never }],
    });
}
