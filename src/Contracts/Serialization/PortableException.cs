namespace LockActors.Contracts;

/// <summary>Replaces the exceptions that Orleans cannot serialize, such as those of a database driver. One of them
/// anywhere in a chain of inner exceptions would keep the outer exception from reaching its caller.</summary>
internal static class PortableException
{
    /// <summary>Returns the exception itself, or a stand-in with its type name and message. A cancellation stays one.
    /// </summary>
    public static Exception? Of(Exception? error) => error switch
    {
        null => null,
        _ when IsPortable(error) => error,
        OperationCanceledException => new OperationCanceledException(error.Message, Of(error.InnerException)),
        _ => new Exception($"{error.GetType().FullName}: {error.Message}", Of(error.InnerException)),
    };

    /// <summary>Whether only .NET's own exceptions are involved. Orleans also sends the values in their data.</summary>
    private static bool IsPortable(Exception error) =>
        error.GetType().Assembly == typeof(object).Assembly
        && error.Data.Values.Cast<object?>().All(static value => value is null or string)
        && (error is AggregateException several
            ? several.InnerExceptions.All(IsPortable)
            : error.InnerException is null || IsPortable(error.InnerException));
}
