using LockActors.Actors;

namespace LockActors.Grains.Tests;

/// <summary>A store whose data losses a test reports.</summary>
internal sealed class FakeDataLossDetector : IDetectsDataLoss
{
    public event Action<DataLoss>? DataLost;

    public bool AnswersProbes { get; set; } = true;

    public void ReportLoss() =>
        DataLost?.Invoke(new() { ServerId = "run", Age = TimeSpan.Zero, GracePeriod = TimeSpan.FromSeconds(3) });

    public ValueTask<bool> ProbeAsync(LockKey key) => new(AnswersProbes);

    public ValueTask<bool> ReachesAsync(string serverId) => new(true);
}
