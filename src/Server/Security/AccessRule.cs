using LockActors.Wire;
using Microsoft.AspNetCore.Authorization;

namespace LockActors.Server.Security;

/// <summary>The authorization requirement of an endpoint: a minimum role, and optionally access to all locks.</summary>
/// <param name="PolicyName">The name of the policy that consists of this rule.</param>
internal sealed record AccessRule(string PolicyName, ApiRole Role, bool OfAllLocks = false) : IAuthorizationRequirement
{
    public static readonly AccessRule Read = new("LockActors.Read", ApiRole.Read);
    public static readonly AccessRule Lock = new("LockActors.Lock", ApiRole.Lock);
    public static readonly AccessRule Admin = new("LockActors.Admin", ApiRole.Admin);

    /// <summary>The rule for data about all locks, which API keys with prefixes may not read.</summary>
    public static readonly AccessRule ReadAll = new("LockActors.ReadAll", ApiRole.Read, OfAllLocks: true);

    public string RoleName => NameOf(Role);

    public static string NameOf(ApiRole role) => role.ToString().ToLowerInvariant();

    public static void AddPolicies(AuthorizationOptions options)
    {
        foreach (var rule in new[] { Read, ReadAll, Lock, Admin })
        {
            options.AddPolicy(rule.PolicyName, rule.ToPolicy());
        }
    }

    public AuthorizationPolicy ToPolicy() => new([this], [AuthSchemes.Any]);
}
