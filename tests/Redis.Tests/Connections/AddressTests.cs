using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>An address either works, or its error names what to change.</summary>
public sealed class AddressTests
{
    [Theory]
    [InlineData("valkey://:hush@cache/2", false)]
    [InlineData("valkeys://:hush@cache/2", true)]
    public void Url_OfValkey_IsRead(string url, bool isTls)
    {
        Assert.Null(ConnectionStrings.ProblemOf(url));
        var options = ConnectionStrings.Read(url);

        Assert.Equal((isTls, "hush", 2), (options.Ssl, options.Password, options.DefaultDatabase));
    }

    [Theory]
    [InlineData("\"redis://:hush@cache\"", "quotation mark")]
    [InlineData("'cache:6379,password=hush'", "quotation mark")]
    [InlineData("unix://hush", "unix:///PATH")]
    [InlineData("unix:///run/redis.sock?password=hush", "unix:///PATH")]
    [InlineData("cache:6379,passwordFile=/no/such/hush", "passwordFile that is missing")]
    [InlineData("redis://:hush@cache,passwordFile=/any", "both a password and a passwordFile")]
    public void Address_ThatCannotWork_IsRefusedWithTheCause(string address, string cause)
    {
        var error = Assert.Throws<ArgumentException>(new RedisLeaseOptions { Masters = [address] }.Validate);

        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", error.Message, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Tls_OnAPlainPort_IsNamed()
    {
        await using var rig = await RedisRig.StartAsync();

        await UntilNamedAsync(rig, $"rediss://{rig.Server.EndPoint}", "if this port does not use TLS");
    }

    [RedisFact]
    public async Task PlainText_OnATlsPort_IsNamed()
    {
        using var tls = new TlsFiles(isTrusted: false);
        await using var rig = await RedisRig.StartAsync(options: new() { ExtraArguments = tls.Arguments });

        await UntilNamedAsync(rig, $"127.0.0.1:{tls.Port}", "add ssl=true");
    }

    [SkippableFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Twemproxy_ThatIsNotDeclared_IsNamed()
    {
        Skip.If(Twemproxy.WhyMissing is not null, Twemproxy.WhyMissing);
        await using var rig = await RedisRig.StartAsync();
        await using var proxy = await Twemproxy.StartAsync(rig.Servers);

        await UntilNamedAsync(rig, proxy.EndPoint, "add proxy=Twemproxy");
    }

    [SkippableFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task List_BehindTwemproxy_NamesTheProxy()
    {
        Skip.If(Twemproxy.WhyMissing is not null, Twemproxy.WhyMissing);
        await using var rig = await RedisRig.StartAsync();
        await using var proxy = await Twemproxy.StartAsync(rig.Servers);

        var page = await rig.Service(options => options with { Masters = [proxy.ConnectionString] })
            .ListAsync(new LockQuery { IncludeStore = true });

        Assert.Contains("a proxy does not forward SCAN", page.StoreProblem, StringComparison.Ordinal);
    }

    private static Task UntilNamedAsync(RedisRig rig, string address, string advice)
    {
        var store = rig.Store(options => options with { Masters = [$"{address},connectTimeout=500,connectRetry=1"] });
        string? cause = null;
        return Poll.UntilAsync(
            async () => (cause = (await store.LoadAsync("k")).Cause)!.Contains(advice, StringComparison.Ordinal),
            () => $"'{advice}', not '{cause}'",
            LockRequests.Patience);
    }
}
