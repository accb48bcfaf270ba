using LockActors.Engine;
using LockActors.Grains;
using LockActors.TestKit;

namespace LockActors.Simulation.Routing;

/// <summary>Which holder a standby confirms at the grain when it returns a key.</summary>
public sealed class ConfirmedHolderTests
{
    [Fact]
    public void Reader_ThatIsRecordedOnlyForTheConfirmWindow_IsSkipped()
    {
        var confirmed = new LeftReader { Lease = Some.Lease(1) };
        var unconfirmed = new LeftReader { Lease = Some.Lease(2), HasShortRecord = true };

        Assert.Equal(confirmed.Lease, StandbyActors.ConfirmedHolderOf(new() { Readers = [unconfirmed, confirmed] }));
    }
}
