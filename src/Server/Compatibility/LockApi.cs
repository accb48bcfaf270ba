using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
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
