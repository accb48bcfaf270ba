using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Logging;

namespace LockActors.EntityFrameworkCore;

/// <summary>The log events of fencing.</summary>
internal static partial class FenceLog
{
    public static ILogger Of(DbContext context) =>
        context.GetService<ILoggerFactory>().CreateLogger("LockActors.EntityFrameworkCore");

    [LoggerMessage(3201, LogLevel.Warning,
        "The fence table {Table} is in the schema {Schema} for this role, but the data is in {DataSchema}. A role with "
        + "another fence table can save stale writes. Name one schema in all services: "
        + "UseLockFences(FenceTable.InSchema(...)).")]
    public static partial void FenceTableDependsOnRole(
        this ILogger log, string table, string schema, string dataSchema);

    [LoggerMessage(3202, LogLevel.Warning,
        "A {Entity} that is tracked since an earlier lock may be outdated, and cannot be read again. Call "
        + "ChangeTracker.Clear() between locks. {Cause}")]
    public static partial void EntityNotReloaded(this ILogger log, string entity, string cause);

    [LoggerMessage(3203, LogLevel.Information,
        "Another holder has had the lock {Key}, and reloading has changed tracked entities of the types {Entities}.")]
    public static partial void EntitiesReloaded(this ILogger log, string key, string entities);

    [LoggerMessage(3204, LogLevel.Warning,
        "CreateFencedAsync waits for a transaction of the lock {Key} that its caller has open. If that transaction "
        + "awaits the new context, it blocks until the command timeout. Create both with "
        + "CreateConcurrentFencedAsync.")]
    public static partial void WaitsForOwnTransaction(this ILogger log, string key);
}
