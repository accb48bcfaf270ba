using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests;

/// <summary>The members that only programs of earlier releases call.</summary>
[Obsolete("It calls obsolete members.")]
public sealed class ObsoleteMemberTests
{
    [Theory]
    [InlineData(typeof(AcquireOptions), "Holder")]
    [InlineData(typeof(LockRequest), "Holder")]
    [InlineData(typeof(LockQuery), "Holder")]
    [InlineData(typeof(LockEvent), "Holder")]
    [InlineData(typeof(RestoredLease), "Holder")]
    [InlineData(typeof(StoreEffect), "Holder")]
    [InlineData(typeof(HolderSnapshot), "Name")]
    [InlineData(typeof(WaiterSnapshot), "Name")]
    public void Owner_ThatIsSet_IsTheNameOfTheHolder(Type type, string successor)
    {
        var (value, owner) = (RuntimeHelpers.GetUninitializedObject(type), type.GetProperty("Owner")!);

        owner.SetValue(value, owner.PropertyType == typeof(OwnerId) ? OwnerId.Parse("me") : "me");

        Assert.Equal(("me", "me"), ($"{owner.GetValue(value)}", $"{type.GetProperty(successor)!.GetValue(value)}"));
    }

    [Theory]
    [InlineData("me", true)]
    [InlineData("", false)]
    [InlineData("a\nb", false)]
    public void OwnerId_OfAText_FollowsTheRulesOfAHolderName(string text, bool isValid)
    {
        Assert.Equal(isValid, OwnerId.TryParse(text, out var owner, out var error));

        Assert.Equal((isValid ? text : "", !isValid, isValid), (owner.Value, owner.IsNone, error is null));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reclaim_OfAHeldLease_RenewsItForTheGivenTtl(bool overHttp)
    {
        var clock = new SimClock();
        using var local = new LocalLockService(time: clock);
        await using var server = await RunningServer.StartAsync(
            local, services: all => all.AddSingleton<TimeProvider>(clock));
        using var http = new HttpLockService(server.Address, time: clock);
        var grant = (await local.AcquireAsync(Some.Key, Some.LockRequest(1))).Grant!;
        var claim = new LeaseClaim { LeaseId = grant.LeaseId, Token = grant.Token, Request = Some.Request(1) };
        var ttl = TimeSpan.FromMinutes(2);

        var reply = await (overHttp
            ? http.ReclaimAsync(Some.Key, claim, ttl)
            : ((ILockService)local).ReclaimAsync(Some.Key, claim, ttl));

        Assert.Equal((RenewOutcome.Renewed, ttl), (reply.Outcome, reply.ValidFor));
        Assert.Null(LockLimits.Default.Check(claim));
        Assert.Equal("leaseId", LockLimits.Default.Check(claim with { LeaseId = default })!.Field);
    }
}
