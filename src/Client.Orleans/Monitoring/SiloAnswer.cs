namespace LockActors.Client.Orleans;

/// <summary>The answer of one silo to a question about its locks.</summary>
/// <param name="Value">The answer; null if the silo is unreachable, or hosts no lock grains.</param>
/// <param name="IsUnreachable">Whether the silo did not answer in time, so that its locks are missing.</param>
internal readonly record struct SiloAnswer<T>(SiloAddress Silo, T? Value, bool IsUnreachable)
    where T : class
{
    /// <summary>Whether the call has timed out or failed, as opposed to returning nothing.</summary>
    public bool HasFailed { get; init; }
}

/// <summary>Sorts the answers of several silos.</summary>
internal static class SiloAnswers
{
    public static List<T> Values<T>(this IEnumerable<SiloAnswer<T>> answers)
        where T : class => [.. answers.Select(static answer => answer.Value).OfType<T>()];

    public static List<string> Unreachable<T>(this IEnumerable<SiloAnswer<T>> answers)
        where T : class =>
        [.. answers.Where(static answer => answer.IsUnreachable).Select(static answer => answer.Silo.ToString())];
}
