using System.Net;
using LockActors.Server.Security;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Tests.Security;

/// <summary>Which addresses share a rate limit. No connection is made.</summary>
public sealed class CallerAddressTests
{
    [Theory]
    [InlineData("2001:db8:0:1::1", "2001:db8:0:1::2", true)]
    [InlineData("2001:db8:0:1::1", "2001:db8:0:2::1", false)]
    [InlineData("::ffff:192.0.2.1", "192.0.2.1", true)]
    [InlineData("::ffff:192.0.2.1", "::ffff:192.0.2.2", false)]
    public void Callers_OfOneAddressOrIPv6Network_ShareALimit(string first, string second, bool isShared) =>
        Assert.Equal(isShared, PartitionOf(first) == PartitionOf(second));

    private static string PartitionOf(string address) => RequestRateLimit.AddressOf(
        new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(address) } });
}
