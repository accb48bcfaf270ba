namespace LockActors.Simulation.Restoring;

/// <summary>The rules of a <see cref="RestoreSimulation"/>.</summary>
internal sealed class RestoreChecker(Simulator simulator, Trail? trail)
{
    public const int PermitLimit = 2;

    private readonly List<Holding> _holdings = [];

    public int Grants => _holdings.Count;

    /// <summary>What went wrong first, or null.</summary>
    public string? Finding { get; private set; }

    /// <summary>When a silo last took leases with it, or kept them from their holders for longer than a pause.
    /// </summary>
    public TimeSpan LeasesEndangeredAt { get; set; } = TimeSpan.MinValue;

    /// <param name="askedAt">When the holder sent its request.</param>
    public void OnGranted(Holding granted, TimeSpan askedAt)
    {
        var others = _holdings.FindAll(other => other.Key == granted.Key
            && (other.Mode == LockMode.Exclusive || granted.Mode == LockMode.Exclusive));
        if (others.Find(other => other.ValidUntil > simulator.Now) is { } valid)
        {
            Report($"{granted.Key} has two holders: {granted} beside {valid}");
        }

        if (others.Find(other => other.GrantedAt < askedAt && other.Grant.Token >= granted.Grant.Token) is { } earlier)
        {
            Report($"{granted.Key} has a lower token: {granted} after {earlier}");
        }

        if (granted.Mode == LockMode.Semaphore
            && _holdings.Count(other => other.Key == granted.Key && other.ValidUntil > simulator.Now) >= PermitLimit)
        {
            Report($"{granted.Key} has too many holders with {granted}");
        }

        _holdings.Add(granted);
    }

    /// <summary>Checks the reply "lost" to a holder whose lease was valid.</summary>
    public void OnLost(Holding holding)
    {
        if (holding.GrantedAt > LeasesEndangeredAt && holding.ValidUntil > simulator.Now)
        {
            Report($"{holding.Key} is reported as lost although a silo could restore it: {holding}");
        }
    }

    public void Report(string finding)
    {
        trail?.Add($"FINDING: {finding}");
        Finding ??= $"at {simulator.Now.TotalSeconds:F3} s, {finding}";
    }
}
