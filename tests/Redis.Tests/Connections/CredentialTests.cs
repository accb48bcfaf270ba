using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Held locks survive when a password, a token or the application's connection is replaced.</summary>
public sealed class CredentialTests
{
    private const string AddUser = "ACL SETUSER app on >first ~* &* +@all";
    private const string Rotate = "ACL SETUSER app resetpass >second";
    private const string Disconnect = "CLIENT KILL USER app";

    [RedisTheory]
    [InlineData("")]
    [InlineData("redis://")]
    public async Task PasswordFile_ThatChanges_IsReadAtTheNextConnect(string scheme)
    {
        await using var folder = new TempFolder();
        await using var rig = await RedisRig.StartAsync();
        await rig.Server.AskAsync(AddUser);
        var file = folder.PathOf("password");
        await File.WriteAllTextAsync(file, "first\r\n");
        var store = rig.Store(
            options => options with { Masters = [$"{scheme}{options.Masters[0]},user=app,passwordFile={file}"] });
        var service = rig.Service(store);
        var first = await service.TakeAsync("first");
        var second = await service.TakeAsync("second");

        await File.WriteAllTextAsync(file, "second\n");
        await rig.Server.AskAsync(Rotate);
        await rig.Server.AskAsync(Disconnect);
        await service.RenewSoonAsync(first);

        // A file is missing for a moment while some tools replace it.
        File.Delete(file);
        await rig.Server.AskAsync(Disconnect);
        await service.RenewSoonAsync(second);
        Assert.Contains("user=app", await rig.Server.AskAsync("CLIENT LIST"), StringComparison.Ordinal);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lock_WhenTheApplicationAuthenticatesAgain_StaysHeld(bool reconnects)
    {
        await using var rig = await RedisRig.StartAsync();
        await rig.Server.AskAsync(AddUser);
        var settings = ConfigurationOptions.Parse($"{rig.Server.EndPoint},{PatientRedis.Words},user=app");
        settings.Password = "first";
        await using var connection = await ConnectionMultiplexer.ConnectAsync(settings);
        var service = rig.Service(options => Over(options, () => connection));
        var grant = await service.TakeAsync("k");

        await rig.Server.AskAsync(Rotate);
        settings.Password = "second";
        await (reconnects
            ? (Task)rig.Server.AskAsync(Disconnect)
            : connection.GetServers()[0].ExecuteAsync("AUTH", "app", "second"));

        await service.RenewSoonAsync(grant);
        Assert.False((await rig.Service().TryAsync("k")).IsGranted);
        await service.ReleaseAsync(grant);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Connection_ThatTheApplicationReplaces_IsAskedForAgain(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var current = new List<ConnectionMultiplexer>();
        for (var i = 0; i < masters; i++)
        {
            current.Add(await rig.ConnectAsync(server: i));
        }

        var service = rig.Service(options => options with
        {
            Masters = [],
            Connections = [.. current.Select((_, at) => (Func<IConnectionMultiplexer>)(() => current[at]))],
            YoungMasters = masters == 1 ? YoungMasters.Exclude : YoungMasters.Allow,
        });
        var grant = await service.TakeAsync("k");
        await rig.UntilAllVotedAsync(service, grant);

        for (var i = 0; i < masters; i++)
        {
            await using var old = current[i];
            current[i] = await rig.ConnectAsync(server: i);
        }

        await service.RenewSoonAsync(grant);
        await service.TakeSoonAsync("other");
    }

    [RedisFact]
    public async Task Connection_WithoutAUsableReplacement_IsNamed()
    {
        await using var rig = await RedisRig.StartAsync();
        var connection = await rig.ConnectAsync();
        var store = rig.Store(options => options with { Masters = [], Connections = [() => connection] });
        Assert.True((await store.LoadAsync("k")).IsKnown);

        await connection.DisposeAsync();
        Assert.Contains("has disposed of", (await store.LoadAsync("k")).Cause, StringComparison.Ordinal);

        connection = await rig.ConnectAsync("defaultDatabase=1");
        Assert.Contains("another database", (await store.LoadAsync("k")).Cause, StringComparison.Ordinal);
    }

    private static RedisLeaseOptions Over(RedisLeaseOptions options, Func<IConnectionMultiplexer> connection) =>
        options with { Masters = [], Connections = [connection], YoungMasters = YoungMasters.Exclude };
}
