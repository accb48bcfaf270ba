namespace LockActors.Client.Orleans;

/// <summary>Subscribes to the lifecycle of a silo, whose type this package cannot name.</summary>
internal static class SiloLifecycle
{
    private const string TypeName = "Orleans.Runtime.ISiloLifecycle, Orleans.Runtime";

    /// <summary>A stopping silo has deactivated its grains before this stage, and can still make calls.</summary>
    private const int AfterDeactivation = ServiceLifecycleStage.ApplicationServices + 1;

    /// <summary>Makes a stopping silo run a callback once it has deactivated its grains.</summary>
    /// <returns>False if the application is no silo, or its silo has already started.</returns>
    public static bool TryRunAfterDeactivation(IServiceProvider application, Func<CancellationToken, Task> callback)
    {
        if (application.GetService(typeof(ILocalSiloDetails)) is null || Type.GetType(TypeName) is not { } type
            || application.GetService(type) is not ILifecycleObservable lifecycle)
        {
            return false;
        }

        try
        {
            lifecycle.Subscribe("LockActors.Shutdown", AfterDeactivation, static _ => Task.CompletedTask, callback);
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }
}
