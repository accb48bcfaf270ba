using System.Runtime.CompilerServices;

namespace LockActors.Client;

// Where settings do not name a property, the configuration binder reads it and writes the value back. That must not
// count as a choice. Code cannot do the same: it reads no property of an instance that it still initializes.
public sealed partial record AcquireOptions
{
    [ThreadStatic]
    private static AcquireOptions? _readFrom;

    [ThreadStatic]
    private static string? _readName;

    /// <summary>The value of a property that was not set.</summary>
    private T Usual<T>(T value, [CallerMemberName] string name = "")
    {
        _readFrom = this;
        _readName = name;
        return value;
    }

    /// <summary>Null for a default that is only written back.</summary>
    private T? Given<T>(T value, T usual, [CallerMemberName] string name = "")
        where T : struct
    {
        var isWrittenBack = ReferenceEquals(_readFrom, this) && _readName == name;
        _readFrom = null;
        return isWrittenBack && value.Equals(usual) ? null : value;
    }
}
