using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Authorization;

namespace LockActors.Server.Security;

/// <summary>Stops an application at startup if it has named an authorization policy that does not exist, or that
/// is for API keys.</summary>
internal sealed class SignInPolicyCheck(IAuthorizationPolicyProvider provider)
{
    private readonly ConcurrentQueue<(string Parameter, string Policy)> _unchecked = new();

    public void Add(string? policy, [CallerArgumentExpression(nameof(policy))] string parameter = "")
    {
        if (policy is not null)
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(policy, parameter);
            _unchecked.Enqueue((parameter, policy));
        }
    }

    /// <summary>Checks the policies that were added since the last run.</summary>
    public async Task RunAsync()
    {
        while (_unchecked.TryDequeue(out var named))
        {
            var policy = await provider.GetPolicyAsync(named.Policy).ConfigureAwait(false);
            var subject = $"The authorization policy '{named.Policy}', which is the {named.Parameter} of "
                + "RequireLockAuthorization,";
            if (policy is null)
            {
                throw new InvalidOperationException(
                    $"{subject} does not exist. Add it with AddAuthorizationBuilder().AddPolicy().");
            }

            if (policy.Requirements.OfType<AccessRule>().Any())
            {
                throw new InvalidOperationException(
                    $"{subject} is one of the lock server's own. Name a policy for your own users instead.");
            }
        }
    }
}
