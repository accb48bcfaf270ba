using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace LockActors;

/// <summary>Asserts internal invariants. They are checked in Release builds too, because it is safer for a lock to fail
/// than to give a wrong answer.</summary>
public static class Invariant
{
    /// <summary>Throws if a condition is false.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="statement">The source text of the condition; the compiler supplies it.</param>
    /// <exception cref="InvariantViolationException">The condition is false.</exception>
    public static void Require(
        [DoesNotReturnIf(false)] bool holds,
        [CallerArgumentExpression(nameof(holds))] string statement = "")
    {
        if (!holds)
        {
            throw new InvariantViolationException(statement);
        }
    }
}
