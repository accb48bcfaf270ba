using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Endpoint metadata with the names of the application's policies for its own users, one for each role. No
/// user has a role whose policy is null.</summary>
internal sealed record SignInPolicies(string Read, string? Lock, string? Admin)
{
    public static SignInPolicies? Of(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<SignInPolicies>();

    public string? For(ApiRole role) => role switch
    {
        ApiRole.Read => Read,
        ApiRole.Lock => Lock,
        _ => Admin,
    };
}
