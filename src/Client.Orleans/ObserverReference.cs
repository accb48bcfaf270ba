using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>The lazily created object reference through which grains call an observer. Orleans does not allow creating
/// or deleting one from a grain's thread, so in that case the thread pool does it.</summary>
internal sealed class ObserverReference(IGrainFactory grains, ILockObserver observer) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile ILockObserver? _reference;
    private bool _isDisposed;

    public ValueTask<ILockObserver> GetAsync()
    {
        try
        {
            return new(_reference ?? Create());
        }
        catch (InvalidOperationException)
        {
            return new(Task.Run(Create));
        }
    }

    public void Dispose()
    {
        try
        {
            Delete();
        }
        catch (InvalidOperationException)
        {
            // If this fails, the reference only costs its memory until the silo stops.
            BackgroundWork.Watch(Task.Run(Delete), static _ => { });
        }
    }

    private ILockObserver Create()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(OrleansLockService));
            return _reference ??= grains.CreateObjectReference<ILockObserver>(observer);
        }
    }

    private void Delete()
    {
        lock (_gate)
        {
            _isDisposed = true;
            if (_reference is { } reference)
            {
                grains.DeleteObjectReference<ILockObserver>(reference);
            }
        }
    }
}
