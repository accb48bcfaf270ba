using LockActors.TestKit;

namespace LockActors.Redis.Tests;

public sealed partial class ScriptTests
{
    [RedisFact]
    public async Task Lease_InAnotherEpoch_IsNeitherWrittenAgainNorReplaced()
    {
        await PlaceAsync(First);
        await ExtendAsync(First with { MoreTokens = 1 }, MissingLeasePolicy.Refuse);
        var replacing = Second with { Old = First.Lease, OldEpoch = 1 };

        Assert.Equal(MasterResultCode.HeldByOther, (await PlaceAsync(First with { Token = Second.Token })).Answer);
        Assert.Equal(MasterResultCode.HeldByOther, (await PlaceAsync(replacing)).Answer);
        Assert.Equal(MasterResultCode.Done, (await PlaceAsync(replacing with { OldEpoch = 2 })).Answer);
    }

    [RedisFact]
    public async Task Release_OfALeaseThatWasRenewedSinceItsLoad_LeavesItAndItsRecord()
    {
        await PlaceAsync(First);
        var removal = StandbyRemovals.Of(First.Lease) with { OldEpoch = 0, OldLeftAtMost = First.Ttl };
        await ExtendAsync(First with { Ttl = 2 * First.Ttl }, MissingLeasePolicy.Refuse);

        Assert.Equal(MasterResultCode.HeldByOther, (await RunAsync(_commands.Release(Key, removal))).Answer);

        Assert.Equal(FenceRecord.Of(First), await _plain.StringGetAsync("{lock:script}:fence"));
        removal = removal with { OldLeftAtMost = 2 * First.Ttl };
        Assert.Equal(MasterResultCode.Done, (await RunAsync(_commands.Release(Key, removal))).Answer);
    }

    [RedisFact]
    public async Task Extend_OnAMasterThatHasMissedARepeatedWrite_GivesItThatTokenAndEpoch()
    {
        await PlaceAsync(First);
        var repeated = First with { Token = Second.Token, OldEpoch = First.TokenBlock };

        Assert.Equal(MasterResultCode.Done, (await ExtendAsync(repeated, MissingLeasePolicy.Refuse)).Answer);

        Assert.Equal(FenceRecord.Of(repeated), await _plain.StringGetAsync("{lock:script}:fence"));
    }

    [RedisFact]
    public async Task Extend_BelowTheFencingCounter_GivesTheLeaseNoOtherId()
    {
        await PlaceAsync(Second);

        var late = await ExtendAsync(
            First with { Old = Second.Lease, OldLeftAtMost = Second.Ttl }, MissingLeasePolicy.Refuse);

        Assert.Equal(MasterResultCode.FenceTooLow, late.Answer);
    }
}
