namespace LockActors.Engine.Tests;

/// <summary>A standby has renewed a lease for longer than its grain knows, and returns the key. From its claim on, the
/// grain is the only restorer of that lease.</summary>
public sealed class ReturnedLeaseTests : GrainAndStandby
{
    private const double ShortTtl = 5;
    private const double LongTtl = 30;

    public static IEnumerable<object[]> Cases =>
        from kind in new[] { "exclusive", "scope", "reader", "permit" }
        from isGrantedByStandby in new[] { false, true }
        select new object[] { kind, isGrantedByStandby };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Restore_AfterTheClaim_CoversTheRenewalAtTheStandby(string kind, bool isGrantedByStandby)
    {
        var request = kind switch
        {
            "scope" => InScope(1),
            "reader" => Request(1, LockMode.Shared),
            "permit" => Request(1, LockMode.Semaphore),
            _ => Request(1),
        };
        var lease = Hold(isGrantedByStandby ? Standby : Grain, request with { Ttl = TimeSpan.FromSeconds(ShortTtl) });
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Renew(lease, ShortTtl)));
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Standby, rig => rig.Renew(lease, LongTtl)));
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease, hold: default)));
        Pass(2 * ShortTtl);

        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.InRange(Key.Store.Load(Key.Now).Lease?.Left.TotalSeconds ?? 0, LongTtl - (2 * ShortTtl), LongTtl);
    }

    /// <summary>The holder may have crashed, and each return of the key would give it another TTL.</summary>
    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Claim_OfASharedLease_RenewsNoHolder(LockMode mode)
    {
        var lease = Hold(Standby, Request(1, mode));
        Pass(20);

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease, hold: default)));

        Pass(9.9);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Pass(0.6);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }
}
