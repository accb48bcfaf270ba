using LockActors.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Stops the <see cref="LockBackgroundService"/>s and jobs that the host would stop right after Orleans, in
/// the host's order. It overtakes no other service of the application, which may rely on them until it has stopped.
/// </summary>
internal static class StopOrder
{
    /// <summary>The namespaces of the hosted services that do not rely on an application's services.</summary>
    private static readonly string[] Infrastructure =
    [
        "Microsoft.Extensions.", "Microsoft.AspNetCore.DataProtection.", "OpenTelemetry.",
        "LockActors.Server.Security.",
    ];

    public static async Task StopHoldersAsync(HostedServices services, RunningWork work, CancellationToken timeout)
    {
        var stopsServices = work.HasServices;
        var afterOrleans = services.InStartOrder().Reverse()
            .SkipWhile(static each => !OrleansServices.IsSiloOrClient(each));
        foreach (var service in afterOrleans)
        {
            var stopped = service switch
            {
                LockBackgroundService holder when stopsServices && !services.IsTransient(holder) =>
                    holder.StopEarlyAsync(timeout),
                IJobService job => job.StopEarlyAsync(work),
                _ when IsInfrastructure(service.GetType()) => Task.CompletedTask,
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

    private static bool IsInfrastructure(Type service) =>
        OrleansServices.IsPartOfOrleans(service)
        || Array.Exists(Infrastructure, prefix => IsFromLibrary(service, prefix));

    /// <summary>Whether a class belongs to a library. An application can use a library's namespace, so the assembly
    /// must be from the same vendor.</summary>
    private static bool IsFromLibrary(Type service, string prefix) =>
        service.FullName?.StartsWith(prefix, StringComparison.Ordinal) == true
        && service.Assembly.GetName().Name?.Split('.')[0] == prefix.Split('.')[0];
}
