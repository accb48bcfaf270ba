using LockActors.EntityFrameworkCore;
using LockActors.Fencing;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Makes the fence table part of an Entity Framework Core model.</summary>
public static class LockFenceModelExtensions
{
    /// <summary>Adds the table that <see cref="LockFenceOptionsExtensions.UseLockFences"/> names to the model, so that
    /// a migration or <c>EnsureCreated</c> creates it. Call it in <c>OnModelCreating</c>.</summary>
    /// <param name="modelBuilder">The builder of the model.</param>
    /// <param name="context">The context whose model is being built.</param>
    /// <exception cref="InvalidOperationException">The context lacks
    /// <see cref="LockFenceOptionsExtensions.UseLockFences"/>, or the table has no schema in a database that has
    /// schemas.</exception>
    public static ModelBuilder AddLockFences(this ModelBuilder modelBuilder, DbContext context)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        ArgumentNullException.ThrowIfNull(context);
        var table = FenceInterceptor.Of(context).Table;
        var dialect = table.Dialect ?? DialectOf(context.Database.ProviderName);
        var (schema, name) = table.ParsedName.InCatalog(dialect);
        if (schema is null && dialect != SqlDialect.Sqlite)
        {
            throw new InvalidOperationException(
                $"The fence table {table.Name} needs a schema, so that migrations and all roles mean the same table. "
                + "Call UseLockFences(FenceTable.InSchema(...)), with the table's current schema if it exists.");
        }

        var row = modelBuilder.SharedTypeEntity<Dictionary<string, object>>("LockFence").ToTable(name, schema);
        var key = row.IndexerProperty<string>("LockKey").HasColumnName("lock_key").HasColumnType("text");
        row.IndexerProperty<long>("Token").HasColumnName("token").HasColumnType("bigint");
        var primaryKey = row.HasKey("LockKey");
        if (dialect == SqlDialect.SqlServer)
        {
            key.HasColumnType("nvarchar(512)").UseCollation("Latin1_General_100_BIN2");
            primaryKey.HasAnnotation("SqlServer:Clustered", false);
        }

        return modelBuilder;
    }

    private static SqlDialect DialectOf(string? provider) => provider switch
    {
        ProviderNames.PostgreSql => SqlDialect.PostgreSql,
        ProviderNames.SqlServer => SqlDialect.SqlServer,
        ProviderNames.Sqlite => SqlDialect.Sqlite,
        _ => throw new NotSupportedException(
            $"The SQL dialect of {provider} is unknown; specify it: new {nameof(FenceTable)}(dialect: ...)."),
    };
}
