using Microsoft.AspNetCore.Authorization;

namespace LockActors.Server.Security;

/// <summary>Why an authenticated caller is denied access.</summary>
internal sealed class AccessFailure(IAuthorizationHandler handler, string detail, string field)
    : AuthorizationFailureReason(handler, detail)
{
    public string Field { get; } = field;
}
