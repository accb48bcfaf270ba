namespace LockActors;

/// <summary>The base class of the exceptions that a lock client throws.</summary>
/// <param name="key">The lock key.</param>
/// <param name="message">The error message.</param>
/// <param name="inner">The exception that caused this one. Default: null.</param>
public abstract class LockException(LockKey key, string message, Exception? inner = null) : Exception(message, inner)
{
    private readonly bool _isConstructed = true;

    /// <summary>The key of the lock that the error concerns.</summary>
    public LockKey Key { get => Received?.Key is { } text ? LockKey.Parse(text) : field; } = key;

    /// <summary>The properties of an exception that a serializer created without a constructor; otherwise null.
    /// </summary>
    private protected LockExceptionState? Received => _isConstructed ? null : field ??= LockExceptionState.In(this);
}
