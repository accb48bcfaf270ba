namespace LockActors.Client;

/// <summary>Chooses the name under which a caller holds a lock.</summary>
internal static class HolderNaming
{
    public static HolderName HolderAt(this AcquireOptions options, LockClientOptions client) =>
        options.GrainNameAt(client) ?? (options.Holder.IsNone ? client.Holder : options.Holder);

    /// <summary>The id of the calling grain, unless the application has chosen a name. A cached lease serves every
    /// grain of its silo, so it has the name of the process.</summary>
    public static HolderName? GrainNameAt(this AcquireOptions options, LockClientOptions client) =>
        options is { Activation: { } activation, Holder.IsNone: true, KeepIdle.Ticks: 0 } && !client.IsHolderSet
            ? activation.Name
            : (HolderName?)null;
}
