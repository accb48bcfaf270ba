using System.Security.Cryptography;

namespace LockActors;

/// <summary>The idempotency key of an acquire. A retry with the same request id gets the same reply, so it never takes
/// a second lease or a second queue position.</summary>
/// <remarks>Anyone who knows the id can repeat or cancel the request, so <see cref="ToString"/> returns only a hash for
/// display; <see cref="Reveal"/> returns the id itself.</remarks>
/// <param name="Value">The id; unique for each acquire.</param>
public readonly record struct RequestId(Guid Value)
{
    private const int ShownBytes = 6;

    /// <summary>Whether this is the default value, which identifies no request.</summary>
    public bool IsNone => Value == Guid.Empty;

    /// <summary>Creates a random request id.</summary>
    public static RequestId New() => new(RandomBits.NextUuid());

    /// <summary>Tries to parse a request id in any UUID format.</summary>
    /// <param name="text">The text, for example <c>0f8fad5b-d9cb-469f-a165-70867728950e</c>.</param>
    /// <param name="id">The request id, if the method returns true.</param>
    public static bool TryParse(string? text, out RequestId id)
    {
        var read = Guid.TryParse(text, out var value) && value != Guid.Empty;
        id = read ? new RequestId(value) : default;
        return read;
    }

    /// <summary>Returns the request id as a UUID string of 36 characters.</summary>
    public string Reveal() => Value.ToString("D");

    /// <summary>Returns <c>request</c> followed by the first 12 hexadecimal digits of the id's SHA-256 hash. This
    /// identifies the request in logs, but cannot be used to repeat or cancel it.</summary>
    public override string ToString()
    {
        Span<byte> bits = stackalloc byte[16];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Value.TryWriteBytes(bits);
        SHA256.HashData(bits, hash);
        return $"request {Convert.ToHexStringLower(hash[..ShownBytes])}";
    }
}
