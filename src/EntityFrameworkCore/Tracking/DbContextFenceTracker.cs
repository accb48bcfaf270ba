using System.Data.Common;
using System.Runtime.CompilerServices;
using LockActors.Fencing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace LockActors.EntityFrameworkCore;

/// <summary>Records the acquisitions that one context has fenced, and the entities that depend on each. The rule is in
/// docs/internals/DBCONTEXT-REUSE.md.</summary>
/// <remarks>An acquisition is active, and checked in every transaction, until it is released and the context has moved
/// on to other work. It is then retired, and applies only to the entities that were read or changed under it.</remarks>
internal sealed class DbContextFenceTracker : IContextFences
{
    private readonly Dictionary<LockKey, FencedAcquisition> _active = [];
    private readonly ConditionalWeakTable<object, EntityHistory> _histories = [];
    private readonly FenceTable _table;
    private FencedSave? _save;
    private bool _hasRetired;

    public DbContextFenceTracker(DbContext context, FenceTable table)
    {
        _table = table;
        Context = context;
        Id = context.ContextId;
        Deleted = new(context);

        // A pool removes these handlers when it takes the context back.
        context.ChangeTracker.Tracking += OnTracking;
        context.ChangeTracker.Tracked += OnTracked;
        context.ChangeTracker.StateChanged += OnStateChanged;
        context.SavedChanges += OnSaved;
        context.SaveChangesFailed += (_, _) => _save = null;
    }

    public DbContext Context { get; }

    public DbContextId Id { get; }

    public DeletedEntityGuard Deleted { get; }

    public IReadOnlyDictionary<LockKey, FencedAcquisition> Active => _active;

    /// <summary>The tokens to check now, sorted by key so that two transactions cannot deadlock.</summary>
    public IEnumerable<(LockKey Key, FencingToken Token)> Due =>
        _active.Values.Select(static fence => (fence.Key, fence.Token)).Union(_save?.RetiredTokens ?? []).Order();

    public bool HasTokens => Due.Any();

    public bool NeedsConflictToFail => _save is { NeedsConflictToFail: true };

    public EntityHistory HistoryOf(object entity) => _histories.GetOrCreateValue(entity);

    public async ValueTask CheckAsync(
        DbTransaction transaction, bool isBeginning, bool isAsync, CancellationToken cancellationToken)
    {
        foreach (var (key, token) in Due)
        {
            var row = new FenceRow(_table, transaction, key, isAsync, cancellationToken);
            if (!await row.TryRaiseAsync(token).ConfigureAwait(false))
            {
                OnStaleToken(key, isBeginning);
            }
        }
    }

    /// <summary>Lets a transaction begin although a released lock is stale, because its first step may be to fence the
    /// next lock. <see cref="ThrowIfRefused"/> stops any other step.</summary>
    private void OnStaleToken(LockKey key, bool isBeginning)
    {
        if (!isBeginning || _save is { Entries.Count: > 0 }
            || _active.GetValueOrDefault(key) is not { IsReleased: true } fence)
        {
            throw _save?.RefusalFor(key) ?? new LockLostException(key, EndReason.None);
        }

        fence.IsRefused = true;
    }

    public void CheckCommand(CommandSource source) => ThrowIfRefused();

    public void CheckCommit() => ThrowIfRefused();

    private void ThrowIfRefused()
    {
        if (Context.Database.CurrentTransaction is not null
            && _active.Values.FirstOrDefault(static fence => fence.IsRefused) is { } refused)
        {
            _save = null;
            throw new LockLostException(refused.Key, EndReason.None);
        }
    }

    /// <summary>Activates an acquisition, and retires its predecessors.</summary>
    /// <returns>Null if the context has no entities of earlier acquisitions.</returns>
    public StaleEntityRefresher? Add(FencedAcquisition fence)
    {
        _save = null;
        var replaced = _active.GetValueOrDefault(fence.Key);
        List<FencedAcquisition> finished = [];
        if (replaced?.Token == fence.Token)
        {
            fence.Join(replaced);
        }
        else
        {
            finished.AddRange(_active.Values.Where(one => one == replaced || (one.IsReleased && !fence.IsReleased)));
        }

        var changes = _hasRetired || finished.Count > 0 ? new ContextChanges(Context) : null;
        finished.ForEach(earlier => Retire(earlier, changes!, isTakenAgain: earlier == replaced));
        _active[fence.Key] = fence;
        return changes is null ? null : new(this, fence, changes);
    }

    /// <summary>Finds the retired acquisitions that a save must check, or refuses the save.</summary>
    /// <returns>Whether there are any, which an open transaction has then not checked.</returns>
    public async ValueTask<bool> BeginSaveAsync(bool isAsync, CancellationToken cancellationToken)
    {
        _save = null;
        var saving = Context.ChangeTracker.Entries().Where(static one => one.State != EntityState.Unchanged).ToList();
        foreach (var fence in _active.Values.Where(IsLeftBehind).ToList())
        {
            Retire(fence, new ContextChanges(Context), isTakenAgain: false);
        }

        ThrowIfRefused();
        Deleted.ThrowIfChanged();
        var save = new FencedSave(this, saving);
        await save.CheckAsync(new(Context, isAsync, cancellationToken)).ConfigureAwait(false);
        _save = save;
        return save.RetiredTokens.Count > 0;

        bool IsLeftBehind(FencedAcquisition fence) =>
            saving.Count > 0 && saving.TrueForAll(entry => HistoryOf(entry.Entity).IndependentOf.Contains(fence));
    }

    private void Retire(FencedAcquisition fence, ContextChanges changes, bool isTakenAgain)
    {
        foreach (var entity in changes.Unsaved)
        {
            var history = HistoryOf(entity);
            history.IsUndetected = changes.Undetected.Contains(entity);
            if (history.IndependentOf.Contains(fence))
            {
                continue;
            }

            history.ReadUnder.TryAdd(fence.Key, fence.Token);

            // What is added or attached between two acquisitions of one lock is work for the second.
            if (!isTakenAgain || !history.TrackedAfter.Contains(fence))
            {
                history.ChangedUnder.TryAdd(fence.Key, fence.Token);
            }
        }

        changes.UndetectedLinks.ForEach(link => HistoryOf(link).LinkedUnder.TryAdd(fence.Key, fence.Token));
        _active.Remove(fence.Key);
        _hasRetired = true;
    }

    /// <summary>A release can run on any thread, so its navigations are inspected only now, before they
    /// change.</summary>
    private void OnTracking(object? sender, EntityTrackingEventArgs tracking)
    {
        foreach (var fence in _active.Values.Where(static fence => fence.IsReleased))
        {
            fence.UndetectedAtRelease ??= EntityGraph.UndetectedEntities(Context);
            fence.UndetectedLinksAtRelease ??= [.. ManyToManyLinks.WithoutJoinEntity(EntityGraph.Entries(Context))];
        }
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        var entity = tracked.Entry.Entity;
        object[] links = tracked.FromQuery ? [] : [.. ManyToManyLinks.PlaceholdersOf(tracked.Entry)];
        foreach (var link in links)
        {
            if (_histories.Remove(link, out var beforeDetection))
            {
                _histories.AddOrUpdate(entity, beforeDetection);
            }
        }

        var history = HistoryOf(entity);
        Deleted.Forget(entity);
        foreach (var fence in _active.Values.Where(fence => fence.UndetectedLinksAtRelease?.Overlaps(links) == true))
        {
            history.LinkedUnder.TryAdd(fence.Key, fence.Token);
        }

        // An attached entity may have been read at any time.
        var isFresh = tracked.FromQuery || tracked.Entry.State == EntityState.Added;
        history.TrackedAfter = [.. _active.Values.Where(fence => fence.UndetectedAtRelease?.Contains(entity) == false)];
        history.IndependentOf = Array.FindAll(
            history.TrackedAfter, fence => isFresh && fence.HasSaved && !history.ReadUnder.ContainsKey(fence.Key));
        foreach (var fence in _active.Values.Except(history.IndependentOf))
        {
            history.ReadUnder[fence.Key] = fence.Token;
            if (!history.IsUndetected)
            {
                history.ChangedUnder.Remove(fence.Key);
            }
        }

        history.IsUndetected = false;
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change.NewState == EntityState.Unchanged)
        {
            HistoryOf(change.Entry.Entity).ChangedUnder.Clear();
            HistoryOf(change.Entry.Entity).LinkedUnder.Clear();
        }
    }

    private void OnSaved(object? sender, SavedChangesEventArgs saved)
    {
        foreach (var fence in _active.Values)
        {
            fence.HasSaved = true;
            foreach (var history in _save?.Entries.Select(entry => HistoryOf(entry.Entity)) ?? [])
            {
                // After SaveChanges(false), the application may repeat the save.
                history.ChangedUnder.Remove(fence.Key);
                history.ReadUnder[fence.Key] = fence.Token;
            }
        }

        _save?.CompleteMerges();
        _save = null;
    }
}
