using LockActors.Server.Security;
using LockActors.Wire;

namespace LockActors.Server.Tests.Security;

/// <summary>The causes of failures name internal addresses, which API keys with prefixes must not see.</summary>
public sealed class TenantRedactionTests
{
    private const string Address = "redis.internal:6379";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Cause_OfAFailure_IsHiddenOnlyFromTenants(bool isTenant)
    {
        var reader = new ApiKeyEntry { Name = "reader", Prefixes = isTenant ? ["a/"] : [] };
        var page = new LockPage([], null, [Address]) { StoreProblem = Address }.For(reader);
        HolderSnapshot holder = new() { Token = new(1), Silo = Address };
        var held = new LockSnapshot { Key = "a/1", State = LockState.Held, Holder = holder }.For(reader);

        string?[] shown =
        [
            LockItem.Of(held).ToSnapshot().Holder!.Silo ?? "",
            held.Holders[0].Silo ?? "",
            new AcquireReply(LockOutcome.Unavailable) { Cause = Address }.For(reader).Cause,
            new RenewReply(RenewOutcome.Unavailable) { Cause = Address }.For(reader).Cause,
            new LockUnavailableException("a/1", Address).For(reader).Message,
            page.StoreProblem,
            Assert.Single(page.Unreachable),
        ];

        Assert.All(shown, text => Assert.Equal(!isTenant, text!.Contains(Address, StringComparison.Ordinal)));
    }

    [Fact]
    public void Overload_WhoseCauseIsHidden_StillReachesTheTenantsClient()
    {
        var tenant = new ApiKeyEntry { Name = "a", Prefixes = ["a/"] };
        var ofRelease08 = new RenewReply(RenewOutcome.Unavailable, Cause: ReleasedMessages.RenewalOverload);

        var received = RenewAnswer.Of(ofRelease08.For(tenant), default).ToReply(default);

        Assert.NotEqual(ofRelease08.Cause, received.Cause);
        Assert.True(received.IsOverloaded);
    }

    [Fact]
    public void Answer_WithoutAFailure_GetsNoCause()
    {
        var tenant = new ApiKeyEntry { Name = "a", Prefixes = ["a/"] };
        var page = new LockPage([], null, []).For(tenant);

        Assert.Null(new AcquireReply(LockOutcome.Busy).For(tenant).Cause);
        Assert.Null(new RenewReply(RenewOutcome.Renewed).For(tenant).Cause);
        Assert.Null(page.StoreProblem);
        Assert.Empty(page.Unreachable);
    }
}
