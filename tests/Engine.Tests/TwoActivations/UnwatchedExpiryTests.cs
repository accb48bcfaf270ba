using LockActors.Monitoring;

namespace LockActors.Engine.Tests;

/// <summary>A silo has recovered a lease with 20 s left, whose holder may release it through another process.</summary>
public sealed class UnwatchedExpiryTests
{
    private readonly Rig _silo = new(manualStore: true, recordsHolders: true);

    public UnwatchedExpiryTests() => _silo.Load(Rig.Foreign, Rig.Foreign.Token.Value);

    [Fact]
    public void Lease_ThatIsGoneAtItsFirstPollInALongTime_IsNotReportedAsExpired()
    {
        _silo.Advance(19.9);
        _silo.Acquire(1, wait: 5);

        GrantAfterRefusedPoll();

        Assert.DoesNotContain(_silo.Facts, static fact => fact.Kind == LockEventKind.Expired);
    }

    [Fact]
    public void Lease_ThatRunsOutBetweenTwoPolls_IsReportedAsExpired()
    {
        _silo.Advance(19.9);
        _silo.Acquire(1, wait: 5);
        _silo.Placed();
        _silo.Load(Rig.Foreign with { Left = TimeSpan.FromSeconds(0.1) }, Rig.Foreign.Token.Value);
        _silo.Advance(0.1);

        GrantAfterRefusedPoll();

        Assert.Contains(_silo.Facts, static fact => fact.Kind == LockEventKind.Expired);
    }

    private void GrantAfterRefusedPoll()
    {
        _silo.Refused(StoreRefusalKind.Absent, fence: Rig.Foreign.Token.Value);
        _silo.Placed().Only(AnswerKind.Granted);
    }
}
