using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Remembers whether a lock server accepts holder names. A server of the first release rejects them.</summary>
internal sealed class HolderNameSupport(TimeProvider time)
{
    private readonly SuspendableFeature _names = new(time);

    /// <summary>Returns a request without its holder name if the server has lately rejected one.</summary>
    public AcquireBody Adapt(AcquireBody body) => _names.IsAvailable ? body : body with { Holder = null };

    /// <summary>Returns the request to send instead if the server has rejected its holder name; otherwise null.
    /// </summary>
    public AcquireBody? RetryAfter(HttpResult answer, AcquireBody body)
    {
        if (answer.ReadViolation() is not { Field: "holder", Message: ReleasedMessages.UnknownHolderField })
        {
            return null;
        }

        _names.Suspend();
        return body with { Holder = null };
    }
}
