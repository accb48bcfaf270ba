namespace LockActors.Redis.Redlock;

/// <summary>One run of a quorum's master, as <see cref="MasterCopier"/> uses it.</summary>
/// <remarks>Every member completes in bounded time. It throws <see cref="CatchUpException"/> if the master does not
/// answer or has restarted, which a scan detects at its end. The members that write renew this process's claim to the
/// copy. They also throw if another process has that claim, or if the master has been admitted.</remarks>
internal interface ICatchUpMaster
{
    /// <summary>Lists the names of the locks that have a value throughout the scan, and maybe of further ones.
    /// </summary>
    IAsyncEnumerable<string[]> ScanLocksAsync();

    /// <summary>Lists the names of the fence records and high-water marks.</summary>
    IAsyncEnumerable<string[]> ScanCountersAsync();

    /// <returns>One reading for each name.</returns>
    Task<LockReading[]> ReadLocksAsync(IReadOnlyList<string> names);

    /// <returns>The counters that still exist.</returns>
    Task<CounterReading[]> ReadCountersAsync(IReadOnlyList<string> names);

    /// <summary>Claims the right to copy leases, or renews that claim.</summary>
    Task ClaimAsync();

    /// <returns>Whether each write was made.</returns>
    Task<bool[]> WriteLocksAsync(IReadOnlyList<CatchUpWrite> writes);

    /// <summary>Replaces each counter that is lower than the given one.</summary>
    Task RaiseCountersAsync(IReadOnlyList<CounterReading> counters);

    /// <summary>Lets this run of the master vote.</summary>
    Task AdmitAsync();
}
