using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace LockActors.EntityFrameworkCore;

/// <summary>The entities of a context and their unsaved changes, at one moment. If the application has turned off
/// automatic change detection, they are found without marking them for the next save.</summary>
internal sealed class ContextChanges
{
    public ContextChanges(DbContext context)
    {
        Entries = [.. context.ChangeTracker.Entries()];
        var unsaved = Entries.Where(static entry => entry.State != EntityState.Unchanged);
        if (!context.ChangeTracker.AutoDetectChangesEnabled)
        {
            Undetected = EntityGraph.UndetectedEntities(context);
            unsaved = unsaved.Concat(Entries.Where(RowValues.HasUndetectedChange)).Concat(EntityGraph.Orphans(Entries));
            UndetectedLinks.AddRange(ManyToManyLinks.WithoutJoinEntity(Entries));
            UndetectedLinks.AddRange(ManyToManyLinks.Orphans(Entries).Select(static entry => entry.Entity));
        }

        Unsaved = unsaved.Select(static entry => entry.Entity).Concat(Undetected).ToIdentitySet();
    }

    public List<EntityEntry> Entries { get; }

    /// <summary>The new entities in navigations, which the context does not track yet.</summary>
    public HashSet<object> Undetected { get; } = [];

    /// <summary>The placeholders of added many-to-many links, and the join entities of removed ones.</summary>
    public List<object> UndetectedLinks { get; } = [];

    /// <summary>The added, modified and deleted entities, including the undetected ones.</summary>
    public HashSet<object> Unsaved { get; }
}
