using System.Globalization;

namespace LockActors.Contracts;

/// <summary>Encodes <see cref="ILockService.ResumeAsync"/> for a lock grain as a renewal plus a request context entry,
/// which has the limit, a space and the holder name.</summary>
/// <remarks>A silo that does not know the entry only renews the lease.</remarks>
internal static class ResumeEncoding
{
    public const string Entry = "lockactors.resume";

    /// <summary>The context entries that make a renewal a resume.</summary>
    public static Dictionary<string, object> EntriesOf(ResumeRequest request) =>
        new() { [Entry] = string.Create(CultureInfo.InvariantCulture, $"{request.Limit} {request.Holder.Value}") };

    /// <summary>Returns the resume that the current renewal carries, or null for a plain renewal.</summary>
    public static ResumeRequest? Read(LeaseId lease, TimeSpan ttl) =>
        (RequestContext.Get(Entry) as string)?.Split(' ', 2) is [var limit, var holder]
            ? new(lease, ttl)
            {
                Limit = int.TryParse(limit, CultureInfo.InvariantCulture, out var permits) ? permits : 0,
                Holder = HolderName.TryParse(holder, out var name, out _) ? name : default,
            }
            : null;
}
