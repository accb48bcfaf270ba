namespace LockActors.Conformance;

/// <summary>A service whose silos, sockets, stores and timers have no clock of ours, so time really passes.</summary>
public abstract class RealTimeSubject : ServiceUnderTest
{
    /// <inheritdoc/>
    public override TimeProvider Time => TimeProvider.System;

    /// <inheritdoc/>
    public override Task PassAsync(TimeSpan span) => Task.Delay(span, Time);
}
