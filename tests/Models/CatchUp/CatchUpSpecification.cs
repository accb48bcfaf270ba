namespace LockActors.Models.CatchUp;

/// <summary>All that can happen to one key on three Redlock masters, while restarted masters catch up.</summary>
internal sealed class CatchUpSpecification
{
    private readonly HolderSteps _holders;
    private readonly EndingSteps _endings;
    private readonly WorldSteps _world;
    private readonly CopierSteps _copiers;
    private readonly RepairSteps _repairs;

    public CatchUpSpecification(Configuration configuration)
    {
        _holders = new HolderSteps(configuration);
        _endings = new EndingSteps(configuration);
        _world = new WorldSteps(configuration, _holders.TokenOfY);
        _copiers = new CopierSteps(configuration);
        _repairs = new RepairSteps(configuration);
    }

    public IEnumerable<(string Name, QuorumState Next)> Steps(QuorumState now) =>
        _holders.From(now).Concat(_endings.From(now)).Concat(_world.From(now)).Concat(_copiers.From(now))
            .Concat(_repairs.From(now));
}
