using LockActors.Bench.Harness;
using LockActors.Client;

namespace LockActors.Bench.Systems;

/// <summary>This project as an application uses it: by its lock client.</summary>
internal sealed class ClientTaker(ILockClient client) : ILockTaker
{
    /// <summary>As long as the peers wait in these benchmarks.</summary>
    private AcquireOptions _options = new() { Wait = TimeSpan.FromMinutes(1) };

    public TimeSpan Ttl
    {
        set => _options = _options with { Ttl = value };
    }

    public void Prepare(Scenario scenario)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(scenario.Writers, 0);
        _options = _options with { Mode = scenario.Mode, Limit = scenario.Limit };
    }

    public async ValueTask<object> TakeAsync(LockKey key) => await client.AcquireAsync(key, _options);

    public ValueTask ReleaseAsync(LockKey key, object taken) => ((ILockHandle)taken).DisposeAsync();

    public bool IsHeld(object taken) => ((ILockHandle)taken).IsHeld;
}
