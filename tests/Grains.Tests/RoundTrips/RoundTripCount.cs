using LockActors.Actors;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The calls that a store has received.</summary>
/// <param name="methods">Their methods of <see cref="ILeaseStore"/>.</param>
internal sealed class RoundTripCount(IReadOnlyList<string> methods)
{
    public int Reads =>
        methods.Count(static method => method is nameof(ILeaseStore.LoadAsync) or nameof(ILeaseStore.LookOutsideAsync));

    public int Writes => methods.Count - Reads;

    public override string ToString() => $"{Writes} writes, {Reads} reads (" + string.Join(
        ", ", methods.CountBy(static method => method[..^"Async".Length]).Select(static of => $"{of.Value} {of.Key}"))
        + ")";
}
