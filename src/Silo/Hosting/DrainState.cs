namespace LockActors.Silo.Hosting;

/// <summary>Records whether this process has begun its graceful shutdown.</summary>
internal sealed class DrainState
{
    private volatile bool _began;

    public bool Began => _began;

    public void Begin() => _began = true;
}
