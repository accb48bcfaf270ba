using System.Runtime.ExceptionServices;

namespace LockActors.Contracts;

/// <summary>The data of a <see cref="LockException"/> on the wire. Each type of exception uses some of the fields.
/// </summary>
[GenerateSerializer]
[Alias("LockActors.LockExceptionSurrogate")]
internal struct LockExceptionSurrogate
{
    [Id(0)]
    public LockKey Key;

    [Id(1)]
    public string? StackTrace;

    /// <summary>The message, or the part of it that the other fields do not give.</summary>
    [Id(2)]
    public string? Text;

    [Id(3)]
    public TimeSpan Waited;

    [Id(4)]
    public HolderView? Holder;

    [Id(5)]
    public TimeSpan? HeldOutsideFor;

    [Id(6)]
    public (LockKey Key, string Holder)[]? Cycle;

    [Id(7)]
    public EndReason Reason;

    [Id(8)]
    public string? Field;

    [Id(9)]
    public Exception? Inner;

    /// <summary>The fields that all lock exceptions have.</summary>
    public static LockExceptionSurrogate Of(LockException error) =>
        new() { Key = error.Key, StackTrace = error.StackTrace };

    /// <summary>Gives a new exception the stack trace of the one that was sent.</summary>
    public readonly T Restore<T>(T error)
        where T : LockException
    {
        if (StackTrace is not null)
        {
            ExceptionDispatchInfo.SetRemoteStackTrace(error, StackTrace);
        }

        return error;
    }
}
