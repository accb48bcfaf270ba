using LockActors.Hosting;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Stops the <see cref="LockBackgroundService"/>s that the host would stop right after Orleans, in the host's
/// order. It overtakes no other service of the application, which may rely on them until it has stopped.</summary>
internal static class StopOrder
{
    /// <summary>The namespaces of the hosted services that do not rely on an application's services.</summary>
    private static readonly string[] Infrastructure =
    [
        "Microsoft.Extensions.", "Microsoft.AspNetCore.DataProtection.", "OpenTelemetry.", "Orleans.",
        "LockActors.Server.Security.",
    ];

    /// <param name="services">All hosted services, in the order of their registration.</param>
    public static async Task StopHoldersAsync(IEnumerable<IHostedService> services, CancellationToken timeout)
    {
        foreach (var service in services.Reverse().SkipWhile(static each => !OrleansServices.IsSiloOrClient(each)))
        {
            var name = service.GetType().FullName ?? "";
            var stopped = service switch
            {
                LockBackgroundService holder => holder.StopEarlyAsync(timeout),

                // ApplicationStopping has already cancelled a job.
                BackgroundService job when name == "LockActors.Jobs.JobService" => job.ExecuteTask,
                _ when Array.Exists(Infrastructure, prefix => name.StartsWith(prefix, StringComparison.Ordinal)) =>
                    Task.CompletedTask,
                _ => null,
            };
            if (stopped is null)
            {
                return;
            }

            // The host gets any exception from its own call.
            await stopped.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
