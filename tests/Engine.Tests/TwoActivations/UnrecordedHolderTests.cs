namespace LockActors.Engine.Tests;

/// <summary>A call reaches an activation that cannot tell whether its caller holds the lock, because the store records
/// no holders. It must not answer that the caller holds nothing.</summary>
public sealed class UnrecordedHolderTests
{
    private readonly Activations _key = new();
    private readonly Rig _grain;
    private readonly Rig _standby;

    public UnrecordedHolderTests()
    {
        _grain = _key.Start(recordsHolders: false);
        _grain.Load(null);
        _standby = _key.Start(recordsHolders: false);
    }

    public static TheoryData<LockMode> LimitedModes => [LockMode.Upgradeable, LockMode.Semaphore];

    [Theory]
    [MemberData(nameof(LimitedModes))]
    public void Confirmation_AtTheOtherActivation_IsUnavailableAndSucceedsAtTheGranter(LockMode mode)
    {
        var lease = Acquire(_grain, 1, mode).Lease;

        Assert.Equal(AnswerKind.Unavailable, _key.Ask(_standby, rig => rig.Confirm(lease)));

        Assert.Equal(AnswerKind.Renewed, _key.Ask(_grain, rig => rig.Confirm(lease)));
    }

    [Theory]
    [MemberData(nameof(LimitedModes))]
    public void Confirmation_AtTheOtherActivationAfterTheLeaseHasExpired_IsLost(LockMode mode)
    {
        var lease = Acquire(_grain, 1, mode).Lease;
        _key.Ask(_standby, rig => rig.Confirm(lease));

        _key.Now += TimeSpan.FromSeconds(31);

        Assert.Equal(AnswerKind.Lost, _key.Ask(_standby, rig => rig.Confirm(lease)));
    }

    [Theory]
    [MemberData(nameof(LimitedModes))]
    public void Try_ThatWroteTheLease_IsUnavailableAtTheOtherActivation(LockMode mode)
    {
        Acquire(_grain, 1, mode);

        Assert.Equal(AnswerKind.Unavailable, Acquire(_standby, 1, mode).Kind);
        Assert.Equal(AnswerKind.Busy, Acquire(_standby, 2, mode).Kind);
    }

    private Answer Acquire(Rig at, int request, LockMode mode)
    {
        var (lease, limit) = (at == _grain ? request : 100 + request, mode == LockMode.Semaphore ? 1 : 0);
        return Assert.Single(_key.Run(at, rig => rig.Acquire(request, lease: lease, mode: mode, limit: limit)));
    }
}
