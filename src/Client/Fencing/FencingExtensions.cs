using System.Data.Common;
using LockActors.Fencing;

namespace LockActors.Client;

/// <summary>Lets a database refuse what a holder writes too late.</summary>
public static class FencingExtensions
{
    /// <summary>Makes a transaction one of this hold: it commits before those of later holders, or not at all. To be
    /// called before the transaction reads what it goes by.</summary>
    /// <param name="handle">The lock. Whether it is still held by this process's clock does not count.</param>
    /// <param name="transaction">The transaction that writes under the lock. Roll it back when this throws.</param>
    /// <param name="table">Where the database keeps the tokens. Default: <see cref="FenceTable.Default"/>.</param>
    /// <param name="cancellationToken">Ends waiting for the database.</param>
    /// <exception cref="LockLostException">A later holder was there: its token is higher.</exception>
    /// <exception cref="InvalidOperationException">The lock is a semaphore.</exception>
    /// <exception cref="DbException">The database refused, for example because another transaction of the lock kept the
    /// row for longer than the command may take. The exception is the provider's own. If the table is missing,
    /// <c>Data["LockActors.Advice"]</c> names the call that creates it.</exception>
    public static Task FenceAsync(
        this ILockHandle handle,
        DbTransaction transaction,
        FenceTable? table = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return (table ?? FenceTable.Default)
            .RaiseAsync(transaction, handle.Key, handle.TokenThatFences(), cancellationToken);
    }

    /// <summary>The token, if later holders have higher ones only.</summary>
    internal static FencingToken TokenThatFences(this ILockHandle handle) => handle.Mode != LockMode.Semaphore
        ? handle.Token
        : throw new InvalidOperationException(
            $"'{handle.Key}' is held as a semaphore, whose tokens cannot fence: holders at the same time would keep "
            + "each other out. Take a lock for the writes.");
}
