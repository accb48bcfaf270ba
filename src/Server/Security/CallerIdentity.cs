using System.Security.Claims;
using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>The caller's identity: the entry of its API key, or of the key with which its session was opened.</summary>
internal sealed class CallerIdentity : ClaimsIdentity
{
    /// <summary>The claim with the API key's hash, which is used to look up its entry.</summary>
    public const string HashClaim = "lockactors/key";

    /// <summary>The claim with the session's random id.</summary>
    public const string SessionClaim = "lockactors/session";

    /// <summary>The permissions of all callers on a server without API keys.</summary>
    public static readonly ApiKeyEntry Anyone = new() { Name = "anyone", Role = ApiRole.Admin };

    public CallerIdentity(ApiKeyEntry entry, string scheme, string? session = null)
        : base(ClaimsOf(entry, session), scheme)
    {
        Entry = entry;
        Session = session;
    }

    public ApiKeyEntry Entry { get; }

    public bool HasApiKey => IsApiKey(Entry);

    /// <summary>The id of the browser session; null for a request that carries the key itself.</summary>
    public string? Session { get; }

    public static CallerIdentity? Of(ClaimsPrincipal user) => user.Identity as CallerIdentity;

    /// <summary>Whether an entry is that of an API key, and not of <see cref="Anyone"/> or an application's user.
    /// </summary>
    public static bool IsApiKey(ApiKeyEntry entry) => !entry.Hash.IsEmpty;

    private static IEnumerable<Claim> ClaimsOf(ApiKeyEntry entry, string? session)
    {
        yield return new Claim(ClaimTypes.Name, entry.Name);
        yield return new Claim(HashClaim, Convert.ToHexStringLower(entry.Hash.AsSpan()));
        if (session is not null)
        {
            // Antiforgery tokens are bound to this claim.
            yield return new Claim(ClaimTypes.NameIdentifier, session);
            yield return new Claim(SessionClaim, session);
        }
    }
}
