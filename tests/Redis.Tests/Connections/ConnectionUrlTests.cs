using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Connection strings that begin with a URL.</summary>
public sealed class ConnectionUrlTests
{
    private const string Secret = "s3cret";
    private const string Hint = "special characters of a password in a URL are percent-encoded, such as a comma as %2C";

    [Theory]
    [InlineData("redis://h", "h:6379", null, null, null, false)]
    [InlineData("REDIS://h:1/", "h:1", null, null, null, false)]
    [InlineData("redis://:p%2Cw%40d%3D@h:1/2", "h:1", null, "p,w@d=", 2, false)]
    [InlineData("rediss://u%3A:p=%25@h", "h:6379", "u:", "p=%", null, true)]
    [InlineData("redis://u:p/w:@d@h:1/15", "h:1", "u", "p/w:@d", 15, false)]
    [InlineData("redis://u:p@[::1]:7/1", "[::1]:7", "u", "p", 1, false)]
    [InlineData("redis://u:p@[::1]", "[::1]:6379", "u", "p", null, false)]
    [InlineData("redis://u:p@h:1/1,g:2,ssl=true,defaultDatabase=3", "h:1,g:2", "u", "p", 3, true)]
    public void Read_OfAUrl_IsWhatItSays(
        string text, string addresses, string? user, string? password, int? database, bool isTls)
    {
        Assert.Null(ConnectionStrings.ProblemOf(text));

        var options = ConnectionStrings.Read(text);

        Assert.Equal(addresses, string.Join(',', options.EndPoints.Select(EndPointCollection.ToString)));
        Assert.Equal((user, password, database, isTls),
            (options.User, options.Password, options.DefaultDatabase, options.Ssl));
    }

    [Theory]
    [InlineData("redis://", "has a URL without HOST:PORT, where the port is 1 to 65535")]
    [InlineData("redis://u:s3cret@", "has a URL without HOST:PORT")]
    [InlineData("redis://u:s3cret@h:70000", "where the port is 1 to 65535")]
    [InlineData("redis://u:s3cret", "has a URL without HOST:PORT")]
    [InlineData("redis://u:12,s3cret@h:1", "must begin with HOST:PORT")]
    [InlineData("redis://u:12,s3cret=1@h:1", "has an option that StackExchange.Redis does not know")]
    [InlineData("redis://s3cret@h:1", "has a URL with a name and no password: it takes USER:PASSWORD@, or :PASSWORD@")]
    [InlineData("redis://:s3cret%@h:1", "has a URL with a '%' that is not followed by two hex digits")]
    [InlineData("redis://:s3cret%2x@h:1", "write it as %25")]
    [InlineData("redis://:s3cret@h:1/two", "is not a database number; options follow after a comma")]
    [InlineData("redis://:s3cret@h:1?ssl=true", "options follow after a comma")]
    [InlineData("redis://:s3cret@h:1/0?ssl=true", "options follow after a comma")]
    [InlineData("redis://:s3cret@h:1,pasword=s3cret", "did you mean password?")]
    [InlineData("redis://h:1,configCheckSeconds=s3cret", "has a value of configCheckSeconds that")]
    [InlineData("redis://h:1,highIntegrity=s3cret", "has a value of highIntegrity that")]
    [InlineData("redis://h:1,ssl=true,serviceName", "has a value of serviceName that")]
    [InlineData("redis://h:1,password=a,$s3cret", "has an option that StackExchange.Redis does not know")]
    public void Validate_OfAWrongUrl_SaysWhatWithoutItsText(string text, string expected)
    {
        var error = Assert.Throws<ArgumentException>(new RedisLeaseOptions { Masters = [text] }.Validate).Message;

        Assert.StartsWith("Masters ", error, StringComparison.Ordinal);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.EndsWith($"{Hint}.", error, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://u:s3cret@h:1")]
    [InlineData("redis:/u:s3cret@h:1")]
    [InlineData("redis+tls://u:s3cret@h:1")]
    public void Validate_OfAnotherKindOfUrl_SaysNothingOfIt(string text)
    {
        var error = Assert.Throws<ArgumentException>(new RedisLeaseOptions { Masters = [text] }.Validate).Message;

        Assert.Equal("Masters must begin with HOST:PORT; options may follow after a comma.", error);
    }

    [Fact]
    public void Validate_OfOneMasterInTwoForms_IsRefused()
    {
        var options = new RedisLeaseOptions { Masters = ["a:1", "b", "redis://u:s3cret@B/1"] };

        var error = Assert.Throws<ArgumentException>(options.Validate).Message;

        Assert.Equal("Masters names b:6379 twice; each master must be a separate Redis.", error);
    }

    /// <summary>Locks in another database are other locks.</summary>
    [RedisFact]
    public async Task Lock_OverTlsByAUrl_IsInItsDatabaseWithItsPassword()
    {
        using var tls = new TlsFiles();
        await using var rig = await RedisRig.StartAsync(options: new RedisServerOptions
        {
            ExtraArguments = ["--requirepass", "p,w@d=%", .. tls.Arguments],
        });
        var (one, same, other) = (Service("2"), Service("2"), Service("3"));

        await one.TakeAsync("url");

        Assert.Equal(LockOutcome.Busy, (await same.TryAsync("url")).Outcome);
        Assert.Equal(LockOutcome.Granted, (await other.TryAsync("url")).Outcome);

        Actors.LocalLockService Service(string database) => rig.Service(options => options with
        {
            Masters = [$"rediss://:p%2Cw%40d%3D%25@127.0.0.1:{tls.Port}/{database},{PatientRedis.Words}"],
        });
    }

    [RedisFact]
    public async Task Lock_WithAPasswordOfSigns_IsTakenByAPlainConnectionString()
    {
        await using var rig = await RedisRig.StartAsync(options: new RedisServerOptions
        {
            ExtraArguments = ["--requirepass", "p@ss=w:r/d="],
        });
        var service = rig.Service(static options => options with
        {
            Masters = [$"{options.Masters[0]},password=p@ss=w:r/d="],
        });

        await service.TakeAsync("signs");
    }
}
