using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    /// <summary>Whether request ids are not bound to their API key, because a server of the first release is running. A
    /// lock that was granted through one server could otherwise not be released through the other.</summary>
    private bool PassesIdsUnchanged => releases is { HaveFirst: true };

    /// <summary>Handles the reclaim request that clients of the first release send when told that their lease was
    /// forgotten.</summary>
    public async Task ReclaimAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.ReclaimBody).ConfigureAwait(false) is var (key, body))
        {
            await RenewAsync(context, key, body.ToRenewal()).ConfigureAwait(false);
        }
    }
}
