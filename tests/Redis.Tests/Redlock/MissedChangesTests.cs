using LockActors.Redis.Redlock;

namespace LockActors.Redis.Tests;

/// <summary>A round is reported when its slowest master has failed, which may be after a later round.</summary>
public sealed class MissedChangesTests
{
    private static readonly RedisCommands Commands = new(new());

    private readonly MissedChanges _changes = new("k");

    [Theory]
    [InlineData(2, 3, 4)]
    [InlineData(2, 4, 3)]
    [InlineData(4, 3, 2)]
    public void HandOffs_InAnyOrder_LeaveTheLastLease(params int[] order)
    {
        Array.ForEach(order, number => AddHandOff(_changes, number));

        Assert.Equal(LeaseOf(4), _changes.Lease);
        Assert.Equal(order.Select(static number => LeaseOf(number - 1)), _changes.Superseded);
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public void HandOff_ThatIsReportedDuringARepair_CountsByItsStart(int before, int during)
    {
        var meanwhile = new MissedChanges("k");
        AddHandOff(_changes, before);
        AddHandOff(meanwhile, during);

        _changes.Add(meanwhile);

        Assert.Equal(LeaseOf(3), _changes.Lease);
    }

    /// <summary>The master has answered the first lease's removal before that lease arrived.</summary>
    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void Grant_ThatALaterOneFollows_MayStillBeOnTheMaster(params int[] order)
    {
        foreach (var number in order)
        {
            _changes.Add(Commands.Place("k", LeaseWrites.Of(number)), wasSent: true, TimeSpan.FromSeconds(number));
        }

        Assert.Equal([LeaseOf(1)], _changes.Superseded);
    }

    private static LeaseId LeaseOf(int number) => LeaseWrites.Of(number).Lease;

    private static void AddHandOff(MissedChanges changes, int number) => changes.Add(
        Commands.Place("k", LeaseWrites.Of(number) with { Old = LeaseOf(number - 1) }),
        wasSent: true,
        startedAt: TimeSpan.FromSeconds(number));
}
