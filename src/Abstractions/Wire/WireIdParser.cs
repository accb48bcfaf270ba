namespace LockActors.Wire;

/// <summary>Parses required lease ids and request ids.</summary>
internal static class WireIdParser
{
    public static LimitViolation? Read(string? text, out LeaseId lease) => LeaseId.TryParse(text, out lease)
        ? null
        : new("leaseId", text is null
            ? "leaseId is required: the 32 hexadecimal digits that the grant carried."
            : "leaseId must be the 32 hexadecimal digits that the grant carried.");

    public static LimitViolation? Read(string? key, string? lease, out HeldLock held)
    {
        held = default;
        if (!LockKey.TryParse(key, out var known, out var error))
        {
            return new("key", error);
        }

        var violation = Read(lease, out LeaseId id);
        held = new HeldLock(known, id);
        return violation;
    }

    public static LimitViolation? Read(string? text, out RequestId request) => RequestId.TryParse(text, out request)
        ? null
        : new("requestId", text is null
            ? "requestId is required: a UUID other than all zero."
            : "requestId must be a UUID other than all zero.");
}
