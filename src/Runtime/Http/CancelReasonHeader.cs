namespace LockActors.Wire;

/// <summary>The header that marks a cancellation as a timeout. A server that does not know it ignores it, whereas it
/// would refuse an unknown field.</summary>
internal static class CancelReasonHeader
{
    public const string Name = "X-LockActors-Cancel-Reason";
    public const string Timeout = "timeout";
}
