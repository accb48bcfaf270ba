namespace LockActors;

/// <summary>The clock that measures how long silos and gateways take to answer. It is the system's, also where a test
/// controls the clock of its leases. Only a simulation of the whole cluster registers another one.</summary>
internal sealed class SystemClock(TimeProvider time)
{
    private TimeProvider Time => time;

    public static TimeProvider Of(IServiceProvider services) =>
        (services.GetService(typeof(SystemClock)) as SystemClock)?.Time ?? TimeProvider.System;
}
