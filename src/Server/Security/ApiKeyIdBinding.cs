using System.Security.Cryptography;
using System.Text;
using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Binds request ids and re-entrancy scopes to the API key that sends them: the lock service receives a hash
/// of the id and the key's name. So one API key cannot repeat, cancel or re-enter another's request, and the ids that
/// the service shows or stores are useless to clients.</summary>
internal static class ApiKeyIdBinding
{
    private const byte OfRequest = 1;
    private const byte OfScope = 2;

    public static RequestId Bind(this ApiKeyEntry caller, RequestId request) =>
        request.IsNone ? request : new RequestId(Hash(caller, OfRequest, request.Value));

    public static ReentrancyScope Bind(this ApiKeyEntry caller, ReentrancyScope scope) =>
        scope.IsNone ? scope : ReentrancyScope.FromBits(Hash(caller, OfScope, scope.ToBits()));

    /// <summary>Returns the first 16 bytes of the SHA-256 hash of the kind, the id and the name. The name comes last
    /// because its length varies.</summary>
    private static Guid Hash(ApiKeyEntry caller, byte kind, Guid id)
    {
        const int IdBytes = 16;
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        var name = ApiKeyIdentityComparer.NameOf(caller);
        var text = new byte[1 + IdBytes + Encoding.UTF8.GetByteCount(name)];
        text[0] = kind;
        id.TryWriteBytes(text.AsSpan(1));
        Encoding.UTF8.GetBytes(name, text.AsSpan(1 + IdBytes));
        SHA256.HashData(text, hash);
        return new Guid(hash[..IdBytes]);
    }
}
