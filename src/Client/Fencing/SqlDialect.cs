namespace LockActors.Fencing;

/// <summary>The SQL dialect of the database that contains a fence table.</summary>
public enum SqlDialect
{
    /// <summary>PostgreSQL 9.5 or later, through Npgsql.</summary>
    PostgreSql,

    /// <summary>SQL Server 2016 or later, through Microsoft.Data.SqlClient.</summary>
    SqlServer,

    /// <summary>SQLite 3.35 or later, through Microsoft.Data.Sqlite.</summary>
    Sqlite,
}
