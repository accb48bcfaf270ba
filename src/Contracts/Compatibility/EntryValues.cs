namespace LockActors.Contracts;

/// <summary>Writes and reads the ids and flags in the request context. They are strings, because a call filter may cast
/// every value to one. Silos up to release 0.10 read only a <see cref="Guid"/> or a <see cref="bool"/>, and their
/// clients send those.</summary>
internal static class EntryValues
{
    /// <param name="cluster">The silos that may get the call; null if they are unknown.</param>
    public static object Of(Guid id, ClusterFeatures? cluster) =>
        cluster is { HasTypedEntries: false } ? id.ToString() : id;

    /// <summary>The value for the hold of a confirmation, which silos before release 0.10 do not read.</summary>
    public static object OfConfirmedHold(Guid id, ClusterFeatures? cluster) =>
        cluster is { HasTypedConfirmations: false } ? id.ToString() : id;

    public static object TrueFor(ClusterFeatures? cluster) =>
        cluster is { HasTypedEntries: false } ? bool.TrueString : true;

    public static Guid? ReadId(object? value) =>
        value is string text && Guid.TryParse(text, out var id) ? id : value as Guid?;

    public static bool IsTrue(object? value) => value is true || bool.TrueString.Equals(value);
}
