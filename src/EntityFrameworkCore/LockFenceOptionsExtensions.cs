using LockActors.EntityFrameworkCore;
using LockActors.Fencing;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Enables fencing tokens for an Entity Framework Core context.</summary>
public static class LockFenceOptionsExtensions
{
    /// <summary>Adds the interceptor that <c>CreateFencedAsync</c> and
    /// <see cref="LockFenceDbContextExtensions.FenceAsync"/> need. Other contexts are not affected.</summary>
    /// <param name="options">The options of the context.</param>
    /// <param name="table">The table that stores the tokens. Default: <see cref="FenceTable.Default"/>.</param>
    public static DbContextOptionsBuilder UseLockFences(this DbContextOptionsBuilder options, FenceTable? table = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.AddInterceptors(new FenceInterceptor(table ?? FenceTable.Default));
    }
}
