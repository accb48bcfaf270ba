using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>Makes a lock re-entrant: requests with the same scope share one lease, with one fencing token and a hold
/// count. The code that creates a scope decides which code shares it.</summary>
/// <remarks>A scope is 128 random bits. Like a <see cref="LeaseId"/> it is a secret: anyone who knows it can obtain the
/// lease. <see cref="ToString"/> hides it; <see cref="Reveal"/> returns it, so that you can pass it to another of your
/// processes. It also crosses grain calls, and its JSON contains the secret.</remarks>
[JsonConverter(typeof(ReentrancyScopeJsonConverter))]
[DataContract]
public readonly record struct ReentrancyScope
{
    private readonly Guid _bits;

    private ReentrancyScope(Guid bits) => _bits = bits;

    /// <summary>Whether this is the default value: no scope, so the lock is not re-entrant.</summary>
    public bool IsNone => _bits == Guid.Empty;

    /// <summary>Exposes the secret to Newtonsoft.Json, which Orleans' grain storage uses by default.</summary>
    [DataMember]
    internal Guid Secret
    {
        get => _bits;
        init => _bits = value;
    }

    /// <summary>Creates a random scope with the system's cryptographic generator.</summary>
    public static ReentrancyScope New() => new(RandomBits.Next());

    /// <summary>Creates a scope from the given 128 bits, for wire formats and tests.</summary>
    /// <param name="bits">The bits; all zero means no scope.</param>
    public static ReentrancyScope FromBits(Guid bits) => new(bits);

    /// <summary>Tries to parse a scope in any UUID format, such as the output of <see cref="Reveal"/> or
    /// <c>uuidgen</c>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="scope">The scope, if the method returns true.</param>
    public static bool TryParse(string? text, out ReentrancyScope scope)
    {
        var read = Guid.TryParse(text, out var bits) && bits != Guid.Empty;
        scope = read ? new ReentrancyScope(bits) : default;
        return read;
    }

    /// <summary>Returns the 128 bits of the scope, for wire formats.</summary>
    public Guid ToBits() => _bits;

    /// <summary>Returns the secret scope as 32 hexadecimal digits.</summary>
    public string Reveal() => _bits.ToString("N");

    /// <summary>Derives an owner name for silos that implement re-entrancy by owner name instead of by scope. The name
    /// is a hash, so it is stable and does not reveal the scope. Returns null for no scope.</summary>
    internal string? ToOwner()
    {
        if (IsNone)
        {
            return null;
        }

        Span<byte> bits = stackalloc byte[16];
        _bits.TryWriteBytes(bits);
        return $"scope {Convert.ToHexStringLower(SHA256.HashData(bits))}";
    }

    /// <summary>Returns a placeholder that does not reveal the secret.</summary>
    public override string ToString() => IsNone ? "scope(none)" : "scope(secret)";
}
