using LockActors.Actors;
using LockActors.Client;
using LockActors.Silo.Hosting;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Cli.Tests;

/// <summary>A lock server on a free port, in this process, with the settings of a command line. It keeps its locks in
/// memory, without Orleans.</summary>
internal sealed class Server : IAsyncDisposable
{
    private static readonly Lazy<Task> WarmUp = new(WarmUpAsync);

    private readonly WebApplication _app;

    private Server(WebApplication app, LocalLockService service) =>
        (_app, Service, Address) = (app, service, app.Urls.First());

    public string Address { get; }

    public LocalLockService Service { get; }

    /// <summary>Starts a server with these arguments.</summary>
    public static Task<Server> StartAsync(params string[] args) => StartAsync(null, args);

    /// <summary>Starts a server that something stands before.</summary>
    public static Task<Server> StartAsync(IStartupFilter? before, params string[] args) =>
        StartAsync(before, static service => service, args);

    /// <summary>Starts a server whose lock service a test observes.</summary>
    public static async Task<Server> StartAsync(
        IStartupFilter? before, Func<ILockService, ILockService> decorate, params string[] args)
    {
        await WarmUp.Value;
        return await StartColdAsync(before, decorate, args);
    }

    /// <summary>Takes a lock for longer than a test lasts.</summary>
    public async Task<LockGrant> TakeAsync(LockKey key, HolderName holder = default) => (await Service.AcquireAsync(
        key, new LockRequest { Id = RequestId.New(), Holder = holder, Ttl = LockLimits.Default.MaxTtl })).Grant!;

    /// <summary>Takes locks and gives them back, over and over, until something has happened.</summary>
    public Task UseUntilAsync(Func<bool> isDone, string what, params string[] keys) => Poll.UntilAsync(
        async () =>
        {
            foreach (var key in keys)
            {
                await Service.ReleaseAsync(key, (await TakeAsync(key)).LeaseId);
            }

            return isDone();
        },
        what, Started.Patience);

    public Task WaitersAsync(LockKey key, int count) => Poll.UntilAsync(
        async () => (await Service.GetAsync(key)).WaiterCount == count, $"{count} waiters", Started.Patience);

    public Task HeldAsync(LockKey key) => Poll.UntilAsync(
        async () => (await Service.GetAsync(key)).State == LockState.Held, "a holder", Started.Patience);

    /// <summary>From now on the server says that it is stopping, and goes on.</summary>
    public void Drain() => _app.Services.GetRequiredService<DrainState>().Begin();

    /// <summary>Ends at once: connections break, and no other is taken.</summary>
    public Task KillAsync() => _app.StopAsync(new CancellationToken(canceled: true));

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        Service.Dispose();
    }

    /// <summary>Has the code of a request compiled. On a busy machine, that can take longer than the 5 s for which
    /// lockctl waits for an answer.</summary>
    private static async Task WarmUpAsync()
    {
        await using var server = await StartColdAsync(null, static service => service, []);
        using var service = PatientHttp.Connect(new Uri(server.Address));
        await service.PingAsync();
        await using var client = new LockClient(service);
        await using var handle = await client.AcquireAsync("warm");
    }

    private static async Task<Server> StartColdAsync(
        IStartupFilter? before, Func<ILockService, ILockService> decorate, string[] args)
    {
        var line = CommandLine.Read(args.Contains("--port") ? args : ["--port", "0", .. args])!;
        Assert.Empty(SettingsBinder.Bind(new SettingsSources(line), out var settings));
        var service = new LocalLockService(new LocalLockOptions { Limits = settings.Limits });
        var app = ServerHost.Build(settings, builder =>
        {
            builder.Logging.ClearProviders();
            builder.Services.AddSingleton(decorate(service));
            if (before is not null)
            {
                builder.Services.AddSingleton(before);
            }
        });
        await app.StartAsync();
        return new Server(app, service);
    }
}
