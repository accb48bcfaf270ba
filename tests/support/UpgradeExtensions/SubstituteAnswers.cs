using NSubstitute;
using NSubstitute.Core;

namespace LockActors.UpgradeExtensions;

internal static class SubstituteAnswers
{
    /// <summary>Sets up an asynchronous answer to a substitute's call, for any arguments.</summary>
    public static void Answers<T>(this ValueTask<T> call, Func<CallInfo, ValueTask<T>> answer) =>
        call.ReturnsForAnyArgs(answer);
}
