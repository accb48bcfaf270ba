using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using LockActors.Monitoring;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Ids of events for keys with prefixes. A position counts the events of all locks, so it is encrypted, with
/// what every server of a cluster knows and no tenant does: the hashes of all API keys.</summary>
/// <remarks>A server that cannot read such an id, of an earlier release or with other keys, takes it for the position
/// of a process that is gone: it says that events may be missing, and sends all that it has.</remarks>
internal sealed class EncryptedEventIds(IOptions<LockServerOptions> options)
{
    private const char Mark = '~';

    /// <summary>The length of an id tells no more than about how many processes there are.</summary>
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
        // Empty parts of a position count for nothing.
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

    /// <summary>The position that an id stands for; one that is not sealed stands for itself.</summary>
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
