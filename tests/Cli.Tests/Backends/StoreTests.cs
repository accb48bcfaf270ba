using System.Text.Json;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>lockctl --store: the commands that need no server, on each kind of store.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public abstract class StoreTests(int masters) : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private RedisServer[] _servers = [];

    /// <summary>The options that name the store.</summary>
    private string[] Store
    {
        get
        {
            Skip.If(_servers.Length < masters, RedisServer.WhyMissing);
            var addresses = _servers.Select(static server => $"redis://{server.EndPoint},{PatientRedis.Words}");
            return masters == 0
                ? ["--store", _folder.PathOf("locks.db")]
                : ["--store", string.Join(',', addresses), "--redis-young", "allow"];
        }
    }

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _servers = await Task.WhenAll(Enumerable.Range(0, masters).Select(static _ => RedisServer.StartAsync()));
        }
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(static server => server.DisposeAsync().AsTask()));
        await _folder.DisposeAsync();
    }

    [SkippableFact]
    public async Task Run_InAStore_ExcludesOthersAndIsSeenByEveryCommand()
    {
        using var run = Run("--holder", "worker", "k", "--", "sh", "-c", "echo $LOCK_TOKEN; read end; exit 3");
        var token = await run.ReadLineAsync();

        var list = await LockCtlAsync("ls");
        var shown = await LockCtlAsync("show", "k", "--json");
        var status = await LockCtlAsync("status");
        var refused = await Started.LockCtlAsync(null, ["run", .. Store, "--wait", "0", "k", "--", "true"]);
        run.CloseInput();

        Assert.Matches($@"^KEY +STATE .*\nk +held +worker +{token} ", list.Output);
        var holder = JsonSerializer.Deserialize<JsonElement>(shown.Output).GetProperty("holder");
        Assert.Equal(token, holder.GetProperty("token").GetRawText());
        Assert.Matches(@"^server +none\nstate +ready\nlocks +1 held, 0 waiting", status.Output);
        Assert.Equal((0, 0, 0, ExitCodes.NotAcquired), (list.Code, shown.Code, status.Code, refused.Code));
        Assert.Equal((3, ""), (await run.ExitCodeAsync(), await run.Error));
        Assert.Equal("", (await LockCtlAsync("ls", "--json")).Output);
    }

    [SkippableFact]
    public async Task Revoke_InAStore_EndsTheRunWithTheCodeOfALostLock()
    {
        using var run = Run("k", "--", "sh", "-c", "echo $LOCK_TOKEN; read end");
        var token = (await run.ReadLineAsync())!;

        var other = await LockCtlAsync("revoke", "k", "--token", "1", "--reason", "test");
        var revoked = await LockCtlAsync("revoke", "k", "--token", token, "--reason", "test");
        run.CloseInput();

        Assert.Equal((ExitCodes.Lost, "not held\n", ""), other);
        Assert.Equal((ExitCodes.Ok, "revoked\n", ""), revoked);
        Assert.Equal(ExitCodes.Lost, await run.ExitCodeAsync());
    }

    [SkippableFact]
    public async Task Run_ThatIsEndedWithinAtLeast_LeavesTheLockTakenAndPassesNoDescriptorOn()
    {
        using var run = Run("--at-least", "5m", "k", "--", "sh", "-c", "ls -l /proc/$$/fd; echo end; read end");
        var descriptors = await run.ReadUntilAsync("end\n");

        run.Signal(Processes.Libc.SigTerm);
        await run.ExitCodeAsync();

        Assert.DoesNotMatch("locks.db|socket:", descriptors);
        Assert.Matches(@"\nk +held +\S+ +\d+ +[45]m", (await LockCtlAsync("ls")).Output);
    }

    private Started Run(params string[] args) => Started.LockCtl(null, ["run", "--ttl", "5m", .. Store, .. args]);

    private Task<(int Code, string Output, string Error)> LockCtlAsync(params string[] args) =>
        Called.LockCtlAsync(null, [.. Store, .. args]);

    public sealed class InAFile() : StoreTests(0);

    public sealed class OnOneRedis() : StoreTests(1);

    public sealed class OnAQuorum() : StoreTests(3);
}
