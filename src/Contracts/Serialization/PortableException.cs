namespace LockActors.Contracts;

/// <summary>Replaces the exceptions that Orleans cannot serialize, such as those of a database driver. One of them
/// anywhere in a chain of inner exceptions would keep the outer exception from reaching its caller.</summary>
internal static class PortableException
{
    /// <summary>Returns the exception itself, or a stand-in with its type name and message. A cancellation stays one.
    /// </summary>
    /// <param name="canSend">Whether Orleans can send a type. Default: only strings and .NET's own exceptions.</param>
    public static Exception? Of(Exception? error, Func<Type, bool>? canSend = null) => error switch
    {
        null => null,
        _ when IsPortable(error, canSend ?? IsBuiltIn) => error,
        OperationCanceledException => new OperationCanceledException(error.Message, Of(error.InnerException, canSend)),
        _ => new Exception($"{error.GetType().FullName}: {error.Message}", Of(error.InnerException, canSend)),
    };

    /// <summary>Orleans sends an exception with its inner exceptions and the values in its data.</summary>
    private static bool IsPortable(Exception error, Func<Type, bool> canSend) =>
        canSend(error.GetType())
        && error.Data.Values.Cast<object?>().All(value => value is null || canSend(value.GetType()))
        && (error is AggregateException several
            ? several.InnerExceptions.All(inner => IsPortable(inner, canSend))
            : error.InnerException is null || IsPortable(error.InnerException, canSend));

    private static bool IsBuiltIn(Type type) =>
        type == typeof(string) || (type.IsAssignableTo(typeof(Exception)) && type.Assembly == typeof(object).Assembly);
}
