using LockActors.Hosting;
using Microsoft.Extensions.Hosting;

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

    /// <summary>Stops the holders that need not outlast the grains of a silo.</summary>
    public static Task StopHoldersAsync(HostedServices services, RunningWork work, CancellationToken timeout)
    {
        var stopsServices = work.HasServices;
        return StopInOrderAsync(
            AfterOrleans(services.InStartOrder()).TakeWhile(service => service is LockBackgroundService holder
                ? stopsServices && holder.MayStopEarly && !services.HasTransientClass(holder)
                : service is IJobService || IsInfrastructure(service.GetType())),
            work,
            timeout);
    }

    /// <summary>Stops the holders that may have to outlast the grains, but not Orleans: one whose class is also
    /// registered as transient, and one behind an application's service in a library's namespace. That service is
    /// stopped first.</summary>
    public static Task StopRemainingHoldersAsync(HostedServices services, RunningWork work, CancellationToken timeout)
    {
        var remaining = UpToLastHolder(
            services, services.InStartOrder(), static service => service is EarlyStoppableService);
        return StopInOrderAsync(remaining, work, timeout);
    }

    /// <summary>Lets <see cref="StopRemainingHoldersAsync"/> stop the services that lie ahead of a holder. Call it when
    /// the host has started.</summary>
    public static void Prepare(HostedServices services)
    {
        var ahead = UpToLastHolder(services, services.Started ?? [], UsesLibraryNamespace)
            .Where(UsesLibraryNamespace).ToArray();
        if (ahead.Length > 0)
        {
            services.MakeEarlyStoppable(ahead);
        }
    }

    private static async Task StopInOrderAsync(
        IEnumerable<IHostedService> services, RunningWork work, CancellationToken timeout)
    {
        foreach (var service in services)
        {
            var stopped = service switch
            {
                LockBackgroundService holder => holder.StopEarlyAsync(timeout),
                IJobService job => job.StopEarlyAsync(work),
                EarlyStoppableService other => other.StopEarlyAsync(timeout),
                _ => Task.CompletedTask,
            };

            // The host gets any exception from its own call.
            await stopped.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The services that the host stops after Orleans, up to the last holder that can be reached.</summary>
    /// <param name="mayStopEarly">Whether another service of the application may be stopped before its turn.</param>
    private static List<IHostedService> UpToLastHolder(
        HostedServices services, IEnumerable<IHostedService> started, Func<IHostedService, bool> mayStopEarly)
    {
        var reachable = AfterOrleans(started).TakeWhile(service => service is LockBackgroundService holder
            ? holder.MayStopEarly && !services.IsTransient(holder)
            : service is IJobService || IsInfrastructure(service.GetType()) || mayStopEarly(service)).ToList();
        return reachable[..(reachable.FindLastIndex(static service => service is LockBackgroundService) + 1)];
    }

    private static IEnumerable<IHostedService> AfterOrleans(IEnumerable<IHostedService> started) =>
        started.Reverse().SkipWhile(static each => !OrleansServices.IsSiloOrClient(each));

    /// <summary>Whether a service is the application's own, but in the namespace of Orleans or another library.
    /// </summary>
    private static bool UsesLibraryNamespace(IHostedService service) =>
        service is not LockBackgroundService && !IsInfrastructure(service.GetType())
        && Infrastructure.Append("Orleans.").Any(prefix => IsInNamespace(service.GetType(), prefix));

    private static bool IsInfrastructure(Type service) =>
        OrleansServices.IsPartOfOrleans(service)
        || Array.Exists(Infrastructure, prefix => IsFromLibrary(service, prefix));

    /// <summary>Whether a class belongs to a library. An application can use a library's namespace, so the assembly
    /// must be from the same vendor.</summary>
    private static bool IsFromLibrary(Type service, string prefix) =>
        IsInNamespace(service, prefix) && service.Assembly.GetName().Name?.Split('.')[0] == prefix.Split('.')[0];

    private static bool IsInNamespace(Type service, string prefix) =>
        service.FullName?.StartsWith(prefix, StringComparison.Ordinal) == true;
}
