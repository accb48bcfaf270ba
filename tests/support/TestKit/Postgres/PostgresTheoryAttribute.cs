using Xunit;

namespace LockActors.TestKit;

/// <summary>A theory that needs PostgreSQL; it counts as skipped where there is none.</summary>
public sealed class PostgresTheoryAttribute : TheoryAttribute
{
    public PostgresTheoryAttribute() => Skip = PostgresServer.WhyMissing;
}
