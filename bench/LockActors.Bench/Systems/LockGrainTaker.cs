using LockActors.Bench.Harness;
using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Bench.Systems;

/// <summary>LockActors as README shows it: by <see cref="ILockGrain"/>.</summary>
internal sealed class LockGrainTaker(IGrainFactory grains) : ILockTaker
{
    private static readonly AcquireOptions Exclusive = new() { Wait = TimeSpan.FromMinutes(1) };

    private Scenario _scenario = Scenario.NewKeys;
    private AcquireOptions _options = Exclusive;

    public void Prepare(Scenario scenario)
    {
        _scenario = scenario;
        _options = Exclusive with { Mode = scenario.Mode, Limit = scenario.Limit };
    }

    public async ValueTask<object> TakeAsync(LockKey key) =>
        await grains.GetGrain<ILockGrain>(key.Value).AcquireAsync(_scenario.DrawsWriter() ? Exclusive : _options);

    public ValueTask ReleaseAsync(LockKey key, object taken) => ((ILockHandle)taken).DisposeAsync();
}
