
namespace LockActors.Silo.Cluster;

/// <summary>Fails a start that Orleans would abort, with a clear message. Orleans orders silos at the same address by
/// start time, so an earlier silo whose clock was ahead counts as the newer one until that time has passed.</summary>
internal sealed class SiloGenerationCheck(RedisMembershipReader table, ILocalSiloDetails silo)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>A silo's generation is the number of seconds since this date.</summary>
    private static readonly DateTime Epoch = new(2022, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(SiloGenerationCheck), ServiceLifecycleStage.RuntimeInitialize, RequireNoneAsync);

    private async Task RequireNoneAsync(CancellationToken cancellationToken)
    {
        var rows = await table.EarlierSilosAsync().Observed().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (rows is [var (row, generation), ..] && generation > silo.SiloAddress.Generation)
        {
            throw new ServerHostException(
                $"A silo started at {silo.SiloAddress.Endpoint} when its clock said {Epoch.AddSeconds(generation):u}, "
                + "which is in the future, so Orleans would treat this silo as an older one. Check the clock. If it is "
                + $"right, remove the row of that silo (redis-cli HDEL '{table.Table}' '{row}'), or start this one at "
                + "another port (--silo-port).");
        }
    }
}
