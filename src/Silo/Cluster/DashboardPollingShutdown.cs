namespace LockActors.Silo.Cluster;

/// <summary>Ends the polling of the Orleans Dashboard when the server begins to stop.</summary>
/// <remarks>The dashboard asks the management grain for its silo's statistics every second, and does not stop its timer
/// with the silo (seen on 10.4.2). A silo that is leaving cannot place that grain, and logs each attempt. The dashboard
/// stops the timer, without logging, after the first call that fails.</remarks>
internal sealed class DashboardPollingShutdown(IHostApplicationLifetime lifetime) : IOutgoingGrainCallFilter
{
    private readonly CancellationToken _stopping = lifetime.ApplicationStopping;

    public Task Invoke(IOutgoingGrainCallContext context) => _stopping.IsCancellationRequested && IsPoll(context)
        ? Task.FromException(new SiloUnavailableException("The silo is shutting down."))
        : context.Invoke();

    private static bool IsPoll(IOutgoingGrainCallContext context) =>
        context.InterfaceMethod.DeclaringType == typeof(IManagementGrain)
        && context.MethodName == nameof(IManagementGrain.GetRuntimeStatistics);
}
