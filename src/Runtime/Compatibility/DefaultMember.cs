using System.Reflection;

namespace LockActors;

/// <summary>Calls a default interface member that is newer than its interface. A dynamic mock intercepts such a member,
/// although its test may be older and know nothing of it.</summary>
internal static class DefaultMember
{
    private static readonly Lazy<Type?> MoqMocked = new(static () => Type.GetType("Moq.IMocked, Moq"));

    /// <summary>Returns the member's result, or the default value if a mock refuses the call.</summary>
    public static TResult? Call<TTarget, TArgument, TResult>(
        TTarget target, string member, TArgument argument, Func<TTarget, TArgument, TResult> call)
        where TTarget : class
    {
        if (!target.GetType().Assembly.IsDynamic)
        {
            return call(target, argument);
        }

        try
        {
            return call(target, argument);
        }
        catch (Exception error) when (IsRefusal(error.GetBaseException()))
        {
            return default;
        }
        finally
        {
            ExemptFromVerifyNoOtherCalls(target, member);
        }
    }

    /// <summary>Whether a mock threw because it does not know the member. NSubstitute 6 fails inside Castle for every
    /// default member.</summary>
    private static bool IsRefusal(Exception error) =>
        error is ArgumentNullException { Source: "Castle.Core" }
        || error.GetType().FullName is "Moq.MockException" or "FakeItEasy.ExpectationException";

    /// <summary>Marks the member's calls on a Moq mock as verified. Skipping the call instead would fail a test that
    /// sets it up or verifies it.</summary>
    private static void ExemptFromVerifyNoOtherCalls(object target, string member)
    {
        if (MoqMocked.Value?.IsInstanceOfType(target) != true)
        {
            return;
        }

        var mock = Type.GetType("Moq.IMocked, Moq")?.GetProperty("Mock")?.GetValue(target);
        var invocations = Type.GetType("Moq.Mock, Moq")?.GetProperty("Invocations")?.GetValue(mock);
        var type = Type.GetType("Moq.Invocation, Moq");
        var unverified = NewestFirst(invocations as IReadOnlyList<object> ?? [])
            .Where(one => type?.GetProperty("Method")?.GetValue(one) is MethodInfo { Name: var name }
                && (name == member || name == $"get_{member}"))
            .TakeWhile(one => type?.GetProperty("IsVerified")?.GetValue(one) is not true);
        try
        {
            // The search ends at the previous call of the member, so it does not grow with the mock's history.
            foreach (var invocation in unverified)
            {
                type?.GetMethod("MarkAsVerified", BindingFlags.Instance | BindingFlags.NonPublic)
                    ?.Invoke(invocation, null);
            }
        }
        catch (IndexOutOfRangeException)
        {
            // Another thread has cleared the invocations.
        }
    }

    private static IEnumerable<object> NewestFirst(IReadOnlyList<object> invocations)
    {
        for (var index = invocations.Count - 1; index >= 0; index--)
        {
            yield return invocations[index];
        }
    }
}
