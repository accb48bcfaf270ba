using System.Runtime.CompilerServices;

namespace LockActors.Client.Orleans;

/// <summary>Finds the services of the Orleans client or silo that created a grain reference.</summary>
internal static class GrainReferenceServices
{
    /// <summary>Returns null if Orleans did not create the reference, as in a test.</summary>
    public static IServiceProvider? Of(IAddressable grain) =>
        grain is GrainReference reference ? SharedOf(reference).ServiceProvider : null;

    /// <summary>Orleans has no public API to get a reference's service provider. <c>GrainHandleTests</c> fail if this
    /// member is removed.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Shared")]
    private static extern GrainReferenceShared SharedOf(GrainReference reference);
}
