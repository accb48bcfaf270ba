using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using LockActors.Monitoring;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Encrypts event ids for API keys with prefixes, because a position reveals event counts of all locks. The
/// encryption key is derived from the hashes of all API keys, which every server of a cluster knows and no tenant
/// does.</summary>
/// <remarks>A server that cannot decrypt an id, because it does not encrypt ids or has other keys, treats it as the
/// position of a departed process: it reports a possible gap, and sends all buffered events.</remarks>
internal sealed class EncryptedEventIds(IOptions<LockServerOptions> options)
{
    private const char Mark = '~';

    /// <summary>The size to which ids are padded, so that their length reveals no more than the approximate number of
    /// processes.</summary>
    private const int Block = 64;

    private static readonly int NonceSize = AesGcm.NonceByteSizes.MaxSize;
    private static readonly int TagSize = AesGcm.TagByteSizes.MaxSize;

    private readonly byte[] _key = SHA256.HashData(
    [
        .. "LockActors events"u8,
        .. options.Value.Keys.Select(static key => Convert.ToHexString(key.Hash.AsSpan()))
            .Order(StringComparer.Ordinal).SelectMany(Encoding.ASCII.GetBytes),
    ]);

    public string Seal(LockEventPosition position)
    {
        // Pad with semicolons, because empty parts of a position are ignored.
        var text = position.ToString();
        var plain = Encoding.UTF8.GetBytes(text);
        var length = plain.Length;
        Array.Resize(ref plain, (length + Block) / Block * Block);
        plain.AsSpan(length).Fill((byte)';');

        var bytes = new byte[NonceSize + TagSize + plain.Length];
        var nonce = bytes.AsSpan(0, NonceSize);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(_key, TagSize);
        cipher.Encrypt(nonce, plain, bytes.AsSpan(NonceSize + TagSize), bytes.AsSpan(NonceSize, TagSize));
        return $"{Mark}{Base64Url.EncodeToString(bytes)}=1";
    }

    /// <summary>Decrypts an event id. An id that is not encrypted is returned unchanged.</summary>
    public LockEventPosition Open(LockEventPosition id)
    {
        if (id.Sources.Count != 1 || id.Sources.Keys.First() is not [Mark, .. var text] || !Base64Url.IsValid(text))
        {
            return id;
        }

        var bytes = Base64Url.DecodeFromChars(text);
        if (bytes.Length < NonceSize + TagSize)
        {
            return id;
        }

        var plain = new byte[bytes.Length - NonceSize - TagSize];
        using var cipher = new AesGcm(_key, TagSize);
        try
        {
            cipher.Decrypt(
                bytes.AsSpan(0, NonceSize), bytes.AsSpan(NonceSize + TagSize), bytes.AsSpan(NonceSize, TagSize), plain);
        }
        catch (AuthenticationTagMismatchException)
        {
            return id;
        }

        return LockEventPosition.TryParse(Encoding.UTF8.GetString(plain), out var position) ? position : id;
    }
}
