using Xunit;

namespace LockActors.TestKit;

/// <summary>A theory that needs PostgreSQL behind PgBouncer; it counts as skipped where one of them is
/// missing.</summary>
public sealed class PgBouncerTheoryAttribute : TheoryAttribute
{
    public PgBouncerTheoryAttribute() => Skip = PgBouncer.WhyMissing;
}
