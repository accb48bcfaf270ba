namespace LockActors.Actors;

/// <summary>The watch of a store that cannot tell when a key becomes free.</summary>
internal sealed class NullKeyWatch : IDisposable
{
    public static readonly NullKeyWatch Instance = new();

    public void Dispose()
    {
    }
}
