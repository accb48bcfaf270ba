using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Evaluates an <see cref="AccessRule"/> that is part of an authorization policy.</summary>
internal sealed class AccessHandler(AccessCheck check) : AuthorizationHandler<AccessRule>
{
    protected override async Task HandleRequirementAsync(AuthorizationHandlerContext context, AccessRule requirement)
    {
        if (context.Resource is not HttpContext http || CallerIdentity.Of(context.User) is not { } caller)
        {
            return;
        }

        if (await check.FindDenialAsync(http, caller, requirement).ConfigureAwait(false) is { } denial)
        {
            http.Features.Set(denial);
            context.Fail(new AuthorizationFailureReason(this, denial.Detail));
        }
        else
        {
            context.Succeed(requirement);
        }
    }
}
