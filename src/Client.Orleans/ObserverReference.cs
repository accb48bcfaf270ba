using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>The reference by which grains reach an observer, made when it is first needed. Orleans neither makes nor
/// deletes one on the thread of a grain, where a caller may be: then the thread pool does it.</summary>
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
            // A reference that stays costs its memory until the silo ends.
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
