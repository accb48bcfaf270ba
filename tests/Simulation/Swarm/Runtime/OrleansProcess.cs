using LockActors.Client.Orleans;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Invocation;
using Orleans.Serialization.Serializers;

namespace LockActors.Simulation.Swarm;

/// <summary>An Orleans client or a silo, with the services that the product expects of Orleans in both.</summary>
internal abstract class OrleansProcess(World world, string name) : IDisposable
{
    /// <summary>Orleans' hash codes differ in each process. With further buckets, two grains would share one by chance,
    /// and a seed would not repeat its run.</summary>
    private const int GatewayBuckets = 1;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    private ServiceProvider? _services;

    public World World => world;

    public Node Node { get; } = world.NewNode(name);

    /// <summary>The source of calls that no grain makes.</summary>
    public GrainId ClientId { get; } = GrainId.Create("sys.client", name);

    public ManifestProvider Manifests { get; } = new();

    public IServiceProvider Services => _services ??= BuildServices();

    public Task<Response> SendAsync(Message message)
    {
        if (message.LockCall is not null)
        {
            world.Trail?.Add($"  {this} sends {world.Formatter.Format(message)}");
        }

        world.MessageFaults.Send(message, Transmit);
        if (message.IsOneWay)
        {
            return Task.FromResult(Response.Completed);
        }

        var response = message.Response;
        Node.After(message.Request.GetDefaultResponseTimeout() ?? ResponseTimeout, () =>
        {
            if (!response.Task.IsCompleted)
            {
                response.SetResult(Response.FromException(new TimeoutException("Response did not arrive on time")));
            }
        });
        return response.Task;
    }

    public void Dispose() => _services?.Dispose();

    public override string ToString() => name;

    protected abstract void Transmit(Message message);

    protected virtual void AddServices(IServiceCollection services)
    {
    }

    private ServiceProvider BuildServices()
    {
        var services = new ServiceCollection();
        GeneratedProxies.AddTo(services);
        services.AddOptions()
            .AddSingleton(Options.Create(new ClientMessagingOptions { ClientSenderBuckets = GatewayBuckets }))
            .AddSingleton(static all => new CodecProvider(all, Options.Create(new TypeManifestOptions())))
            .AddSingleton<OrleansProcess>(this)
            .AddSingleton(all => new ModelGrainFactory(this, all))
            .AddSingleton<IGrainFactory>(static all => all.GetRequiredService<ModelGrainFactory>())
            .AddSingleton<IGrainReferenceRuntime>(
                all => new ModelReferenceRuntime(this, all.GetRequiredService<ModelGrainFactory>(), []))
            .AddSingleton<IClusterManifestProvider>(Manifests)
            .AddSingleton<ILoggerFactory>(world.Log)
            .AddSingleton<TimeProvider>(Node)
            .AddSingleton(new SystemClock(Node))
            .AddSingleton(new ColdStart(Node, static () => default))
            .AddSingleton<ILockService>(static all => OrleansLockService.CreateFor(all))
            .AddSingleton(all => world.NewClient(all.GetRequiredService<ILockService>(), Node));
        AddServices(services);
        return services.BuildServiceProvider();
    }
}
