using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace LockActors;

/// <summary>Stands for a text that is no key: its readable beginning, a mark, and the SHA-256 of its UTF-16 code
/// units.</summary>
internal static class HashedName
{
    private const string Mark = "~sha256:";
    private const int HashLength = 2 * SHA256.HashSizeInBytes;
    private const int ReadableLength = 100;

    /// <summary>Whether a text looks like a hashed name. It is hashed as well then, so that it is never the same
    /// key.</summary>
    public static bool IsOne(string name) =>
        name.Length >= Mark.Length + HashLength
        && name.AsSpan(0, name.Length - HashLength).EndsWith(Mark, StringComparison.Ordinal);

    public static string Of(string name) => $"{TextValidation.Readable(name, ReadableLength)}{Mark}{Hash(name)}";

    /// <summary>Not of UTF-8: there all lone surrogates would be one letter.</summary>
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
