using System.Net;
using System.Security.Cryptography.X509Certificates;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace LockActors.Cli.Tests;

/// <summary>Addresses at which something else than a lock server answers, or a lock server that speaks HTTPS.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class UnexpectedResponseTests
{
    private const string Lease = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("ls", 404)]
    [InlineData("ls", 200)]
    [InlineData("show|k", 404)]
    [InlineData("acquire|k", 404)]
    [InlineData("acquire|k|--wait|1h", 404)]
    [InlineData("run|k|--|true", 302)]
    [InlineData("renew|k|--lease|" + Lease, 404)]
    [InlineData("release|k|--lease|" + Lease, 404)]
    [InlineData("revoke|k|--reason|x", 405)]
    [InlineData("watch", 404)]
    public async Task Server_OfAnotherKind_IsNamedAsStatusNamesIt(string line, int status)
    {
        await using var server = new FakeServer(context =>
        {
            context.Response.StatusCode = status;
            return context.Response.WriteAsync("<html>a page</html>");
        });
        await server.StartAsync();

        var (code, _, error) = await Called.LockCtlAsync(server.Address, line.Split('|'));
        var told = await Called.LockCtlAsync(server.Address, "status");

        Assert.Equal(
            (ExitCodes.NoServer, $"lockctl: {server.Address} is not a lock server: HTTP {status}\n"), (code, error));
        Assert.Contains($"not a lock server: HTTP {status}\n", told.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("ls")]
    [InlineData("acquire|k")]
    [InlineData("run|k|--wait|1h|--|true")]
    [InlineData("watch")]
    public async Task Server_ThatSpeaksHttps_IsNamedWithItsAddress(string line)
    {
        using var certificate = Certificates.SelfSigned();
        await using var server = await StartHttpsAsync(certificate);
        var address = server.Urls.First().Replace("https:", "http:", StringComparison.Ordinal);

        var (code, output, error) = await Called.LockCtlAsync(address, line.Split('|'));

        Assert.Equal(ExitCodes.NoServer, code);
        Assert.Contains(
            $"an HTTPS server: use {server.Urls.First()}\n", output + error, StringComparison.Ordinal);
        Assert.True(line == "status" || error.Count(letter => letter == '\n') == 1, error);
    }

    private static async Task<WebApplication> StartHttpsAsync(X509Certificate2 certificate)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(options =>
            options.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate)));
        var app = builder.Build();
        await app.StartAsync();
        return app;
    }
}
