
namespace LockActors.Silo.Cluster;

/// <summary>Ends a start that Orleans would abort. It tells two silos of one address apart by the second in which each
/// started, so one whose clock was ahead counts as the later one until that second has come.</summary>
internal sealed class SiloGenerationCheck(MembershipListing table, ILocalSiloDetails silo)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>Generations of silos are seconds since then.</summary>
    private static readonly DateTime Epoch = new(2022, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(SiloGenerationCheck), ServiceLifecycleStage.RuntimeInitialize, RequireNoneAsync);

    private async Task RequireNoneAsync(CancellationToken cancellationToken)
    {
        var rows = await table.EarlierSilosAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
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
