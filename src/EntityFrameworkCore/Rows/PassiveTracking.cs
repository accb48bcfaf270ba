using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace LockActors.EntityFrameworkCore;

/// <summary>A scope in which a context detects no changes, loads nothing lazily and cascades no deletes.</summary>
internal sealed class PassiveTracking : IDisposable
{
    private readonly ChangeTracker _tracker;
    private readonly bool _detectsChanges;
    private readonly bool _loadsLazily;
    private readonly CascadeTiming _cascade;

    public PassiveTracking(DbContext context)
    {
        _tracker = context.ChangeTracker;
        _detectsChanges = _tracker.AutoDetectChangesEnabled;
        _loadsLazily = _tracker.LazyLoadingEnabled;
        _cascade = _tracker.CascadeDeleteTiming;
        _tracker.AutoDetectChangesEnabled = false;
        _tracker.LazyLoadingEnabled = false;
        _tracker.CascadeDeleteTiming = CascadeTiming.Never;
    }

    public void Dispose()
    {
        _tracker.AutoDetectChangesEnabled = _detectsChanges;
        _tracker.LazyLoadingEnabled = _loadsLazily;
        _tracker.CascadeDeleteTiming = _cascade;
    }
}
