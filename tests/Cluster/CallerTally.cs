using LockActors.Client;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>Callers of one client, who count for themselves how their acquires end.</summary>
/// <param name="name">The first segment of their keys.</param>
internal sealed class CallerTally(string name, LockClient client)
{
    private readonly Lock _gate = new();
    private long _timeouts;
    private long _unavailable;
    private TimeSpan _waited;

    public string Family => $"{name}/*";

    public long Failed => _timeouts + _unavailable;

    public TimeSpan Waited => _waited;

    public static long UnavailableOf(FamilyContention family) =>
        family.Failures is { } of ? of.StoreUnavailable + of.SiloUnavailable + of.Overloaded : 0;

    /// <summary>Whether a report has each of their failures once, as what it was for them.</summary>
    public bool IsCountedIn(FamilyContention family) =>
        (family.Timeouts, UnavailableOf(family)) == (_timeouts, _unavailable);

    /// <summary>Acquires a lock, and holds it for a time if it is granted.</summary>
    public async Task CallAsync(string key, AcquireOptions options, TimeSpan hold = default)
    {
        var asked = LivedTime.Now;
        ILockHandle? handle = null;
        var error = await Record.ExceptionAsync(
            async () => handle = await client.AcquireAsync($"{name}/{key}", options));
        lock (_gate)
        {
            _waited += LivedTime.Since(asked);
            _timeouts += error is LockTimeoutException ? 1 : 0;
            _unavailable += error is LockUnavailableException ? 1 : 0;
        }

        Assert.True(error is null or LockTimeoutException or LockUnavailableException, $"{error}");
        await using var held = handle;
        using var timer = new PeriodicTimer(hold + TimeSpan.FromMilliseconds(1));
        await timer.WaitForNextTickAsync();
    }

    public override string ToString() =>
        $"{Family}: {_timeouts} timeouts, {_unavailable} unavailable, {_waited.TotalSeconds:0.0} s waited";
}
