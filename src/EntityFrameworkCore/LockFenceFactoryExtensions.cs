using LockActors;
using LockActors.Client;
using LockActors.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Creates contexts that belong to a lock, and whose writes are rejected once the lock has a later holder.
/// </summary>
public static class LockFenceFactoryExtensions
{
    /// <summary>Creates a context whose every write checks a lock's fencing token, until you dispose of the context.
    /// Earlier holders can no longer write. The context takes no other lock. It waits for the open transactions of the
    /// holder's other contexts, unlike <c>CreateConcurrentFencedAsync</c>.</summary>
    /// <remarks><c>SaveChanges</c>, and each transaction that the context begins or is given, throws
    /// <see cref="LockLostException"/> if a later holder has stored its token. <c>ExecuteUpdate</c>,
    /// <c>ExecuteDelete</c> and raw SQL throw <see cref="InvalidOperationException"/> outside such a transaction.
    /// </remarks>
    /// <typeparam name="TContext">The type of the context.</typeparam>
    /// <param name="factory">A factory, pooled or not, whose options have
    /// <see cref="LockFenceOptionsExtensions.UseLockFences"/>.</param>
    /// <param name="handle">The lock handle. Disposing of the context does not release it.</param>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    /// <exception cref="LockLostException">A later holder has already stored a higher token.</exception>
    /// <exception cref="InvalidOperationException">The context is not new or lacks
    /// <see cref="LockFenceOptionsExtensions.UseLockFences"/>, a lock is a semaphore, or the call is inside a
    /// <c>TransactionScope</c>.</exception>
    public static Task<TContext> CreateFencedAsync<TContext>(
        this IDbContextFactory<TContext> factory, ILockHandle handle, CancellationToken cancellationToken = default)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(handle);
        return factory.CreateFencedAsync([handle], cancellationToken);
    }

    /// <summary>Creates a context whose every write checks the fencing tokens of several locks, until you dispose of
    /// the context. Earlier holders can no longer write. The context takes no other lock.</summary>
    /// <inheritdoc cref="CreateFencedAsync{TContext}(IDbContextFactory{TContext}, ILockHandle, CancellationToken)"/>
    /// <param name="factory">A factory, pooled or not, whose options have
    /// <see cref="LockFenceOptionsExtensions.UseLockFences"/>.</param>
    /// <param name="handles">The lock handles, in any order.</param>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    /// <exception cref="ArgumentException">There is no handle, or two handles of one lock have different tokens.
    /// </exception>
    public static Task<TContext> CreateFencedAsync<TContext>(
        this IDbContextFactory<TContext> factory,
        IEnumerable<ILockHandle> handles,
        CancellationToken cancellationToken = default)
        where TContext : DbContext =>
        CreateAsync(factory, handles, isConcurrent: false, AmbientContext.Enter(), cancellationToken);

    /// <summary>Creates a fenced context whose transactions can be open at the same time as those of the holder's other
    /// contexts from this method, for example one inside another. Only the database isolates them from each other.
    /// </summary>
    /// <inheritdoc cref="CreateFencedAsync{TContext}(IDbContextFactory{TContext}, ILockHandle, CancellationToken)"/>
    /// <exception cref="InvalidOperationException">As for <c>CreateFencedAsync</c>. Or the caller has an open
    /// transaction of a context from that method, or of one from before the lock's upgrade.</exception>
    public static Task<TContext> CreateConcurrentFencedAsync<TContext>(
        this IDbContextFactory<TContext> factory, ILockHandle handle, CancellationToken cancellationToken = default)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(handle);
        return factory.CreateConcurrentFencedAsync([handle], cancellationToken);
    }

    /// <summary>Creates a context that is fenced by several locks, and whose transactions can be open at the same time
    /// as those of their holder's other contexts from this method.</summary>
    /// <inheritdoc
    ///     cref="CreateFencedAsync{T}(IDbContextFactory{T}, IEnumerable{ILockHandle}, CancellationToken)"/>
    public static Task<TContext> CreateConcurrentFencedAsync<TContext>(
        this IDbContextFactory<TContext> factory,
        IEnumerable<ILockHandle> handles,
        CancellationToken cancellationToken = default)
        where TContext : DbContext =>
        CreateAsync(factory, handles, isConcurrent: true, AmbientContext.Enter(), cancellationToken);

    private static async Task<TContext> CreateAsync<TContext>(
        IDbContextFactory<TContext> factory,
        IEnumerable<ILockHandle> handles,
        bool isConcurrent,
        AmbientContext ambient,
        CancellationToken cancellationToken)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(factory);
        var sorted = SortedFencesOf(handles);
        var enclosing = AmbientContext.OpenTransactions();
        var context = await factory.CreateDbContextAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var interceptor = FenceInterceptor.Of(context);
            FenceInterceptor.RefuseAmbientTransaction(context);
            var fences = new LifetimeFences(context, interceptor.Table, sorted, isConcurrent);
            interceptor.AddToNewContext(context, fences);
            await fences.StoreAsync(enclosing, cancellationToken).ConfigureAwait(false);
            ambient.Fences = fences;
            return context;
        }
        catch
        {
            await context.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static LifetimeFence[] SortedFencesOf(IEnumerable<ILockHandle> handles)
    {
        ArgumentNullException.ThrowIfNull(handles);
        var fences = handles
            .Select(handle => handle ?? throw new ArgumentException("A lock handle is null.", nameof(handles)))
            .Select(static handle => new LifetimeFence(handle))
            .OrderBy(static one => one.Key).ThenByDescending(static one => one.WasUpgradeable)
            .DistinctBy(static one => (one.Key, one.Token)).ToArray();
        if (fences.GroupBy(static one => one.Key).FirstOrDefault(static same => same.Count() > 1) is { } repeated)
        {
            throw new ArgumentException(
                $"The handles of '{repeated.Key}' have different tokens. Pass only the latest.", nameof(handles));
        }

        return fences.Length > 0 ? fences : throw new ArgumentException("Pass at least one handle.", nameof(handles));
    }
}
