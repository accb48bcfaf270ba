namespace LockActors.EntityFrameworkCore;

/// <summary>The names of the Entity Framework Core providers whose SQL dialects are known.</summary>
internal static class ProviderNames
{
    public const string PostgreSql = "Npgsql.EntityFrameworkCore.PostgreSQL";
    public const string SqlServer = "Microsoft.EntityFrameworkCore.SqlServer";
    public const string Sqlite = "Microsoft.EntityFrameworkCore.Sqlite";
}
