using System.ComponentModel.DataAnnotations.Schema;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>A held lock as a value, from which another grain activation or process can resume it. Get it from a
/// handle's <c>SaveAsync</c> or <c>DetachAsync</c>. It can be an argument of a grain call, part of a grain's state, or
/// JSON.</summary>
/// <remarks>Anyone who has the value can renew and release the lock. <see cref="ToString"/> hides the secret. An ORM
/// that maps by convention stores only the required properties, which are enough to resume the lock.</remarks>
public sealed record SavedLock
{
    private const char Separator = '.';

    /// <summary>The lock key.</summary>
    public required LockKey Key { get; init; }

    /// <summary>The fencing token of the lock, which a resumed handle has too.</summary>
    public required FencingToken FencingToken { get; init; }

    /// <summary>The mode in which the lock is held.</summary>
    public required LockMode Mode { get; init; }

    /// <summary>How long the lock lasts after its last renewal.</summary>
    public required TimeSpan Ttl { get; init; }

    /// <summary>The opaque proof of holding the lock. Do not log it.</summary>
    public required string Secret { get; init; }

    /// <summary>The number of permits of a semaphore. Default: 0, for another kind of lock or an unknown number.
    /// </summary>
    [NotMapped]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Limit { get; init; }

    /// <summary>The option <c>MaxHold</c> of the handle that saved the lock. Default: null, it was not set.</summary>
    [NotMapped]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan? MaxHold { get; init; }

    /// <summary>Whether the option <c>Renewal</c> of that handle was <c>Manual</c>. Default: null, it was not set.
    /// </summary>
    [NotMapped]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool? RenewsManually { get; init; }

    /// <summary>The grain that saved the lock for its next activation, which inherits <see cref="MaxHold"/> and
    /// <see cref="RenewsManually"/>. Default: null, the lock was detached, is not a grain's, or has neither option.
    /// </summary>
    [NotMapped]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? SavedFor { get; init; }

    /// <summary>Whether the holder is named after its grain or client, so that a resume renames it. Default: false, it
    /// keeps its name unless the resume sets the option <c>Holder</c>.</summary>
    [NotMapped]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasDefaultHolderName { get; init; }

    /// <summary>Returns the key and the fencing token, without the secret.</summary>
    public override string ToString() => $"saved lock '{Key}' with token {FencingToken}";

    /// <summary>Returns a copy with the secret of a lease. Applications store it, so its format never changes: the
    /// lease id, a checksum and the hold, if any.</summary>
    /// <param name="hold">The request that took the hold of a re-entrant lease; otherwise null.</param>
    internal SavedLock WithSecretOf(LeaseId lease, RequestId? hold)
    {
        // The service does not tell a resumed handle its token and mode, so the checksum guards them.
        var guarded = string.Create(CultureInfo.InvariantCulture, $"{FencingToken.Value} {(int)Mode} {Key.Value}");
        var checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(guarded)), 0, 4);
        var secret = $"{lease.Reveal()}{Separator}{checksum}";
        return this with { Secret = hold is { } request ? $"{secret}{Separator}{request.Reveal()}" : secret };
    }

    /// <summary>Reads what <see cref="WithSecretOf"/> wrote.</summary>
    /// <returns>False if the secret is damaged, or belongs to another key, token or mode.</returns>
    internal bool TryReadSecret(out LeaseId lease, out RequestId? hold)
    {
        var parts = (Secret ?? "").Split(Separator, 3);
        hold = parts is [_, _, var text] && RequestId.TryParse(text, out var request) ? request : null;
        return LeaseId.TryParse(parts[0], out lease) && WithSecretOf(lease, hold).Secret == Secret;
    }
}
