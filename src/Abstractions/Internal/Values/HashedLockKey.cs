using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace LockActors;

/// <summary>Encodes a string that is not a valid key as its readable prefix, a marker, and the SHA-256 of its UTF-16
/// code units.</summary>
internal static class HashedLockKey
{
    private const string Mark = "~sha256:";
    private const int HashLength = 2 * SHA256.HashSizeInBytes;
    private const int ReadableLength = 100;

    /// <summary>Whether a string looks like a hashed name. Such a string is hashed too, so that the two never
    /// collide.</summary>
    public static bool IsOne(string name) =>
        name.Length >= Mark.Length + HashLength
        && name.AsSpan(0, name.Length - HashLength).EndsWith(Mark, StringComparison.Ordinal);

    public static string Of(string name) => $"{TextValidation.Readable(name, ReadableLength)}{Mark}{Hash(name)}";

    /// <summary>Hashes UTF-16, because UTF-8 would map all lone surrogates to the same character.</summary>
    private static string Hash(string name)
    {
        var units = MemoryMarshal.Cast<char, ushort>(name).ToArray();
        if (!BitConverter.IsLittleEndian)
        {
            BinaryPrimitives.ReverseEndianness(units, units);
        }

        return Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes<ushort>(units)));
    }
}
