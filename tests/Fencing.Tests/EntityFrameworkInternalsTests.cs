using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>The package also runs on later major versions of Entity Framework Core, which may change internal APIs.
/// </summary>
public sealed class EntityFrameworkInternalsTests
{
    /// <summary>Compare any further member with the source of the next major version before you add it.</summary>
    [Fact]
    public void Package_CallsOnlyInternalMembers_WhoseSignaturesVersion11Keeps()
    {
        using var assembly = new PEReader(File.OpenRead(typeof(LockFenceFactoryExtensions).Assembly.Location));
        var metadata = assembly.GetMetadataReader();

        var called =
            from member in metadata.MemberReferences.Select(metadata.GetMemberReference)
            where member.Parent.Kind == HandleKind.TypeReference
            let type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent)
            where metadata.GetString(type.Namespace).Split('.') is ["Microsoft", "EntityFrameworkCore", .., "Internal"]
            select $"{metadata.GetString(type.Name)}.{metadata.GetString(member.Name)}";

        Assert.Equal(
            [
                "INavigationFixer.StateChanged", "IStateManager.FindPrincipal", "InternalEntityEntry.ToEntityEntry",
                "InternalEntityEntry.get_Entity", "InternalEntryBase.AcceptChanges", "InternalEntryBase.SetProperty",
                "InternalEntryBase.get_StateManager",
            ],
            called.Order(StringComparer.Ordinal));
    }
}
