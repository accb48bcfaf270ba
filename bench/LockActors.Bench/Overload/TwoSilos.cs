using System.Net;
using LockActors.Contracts;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Bench.Overload;

/// <summary>Two silos in this process with default settings, and their Redis masters.</summary>
internal sealed class TwoSilos : IIncomingGrainCallFilter, IAsyncDisposable
{
    private readonly List<RedisServer> _masters = [];
    private readonly List<IHost> _silos = [];
    private long _acquireCalls;

    public IGrainFactory Grains => _silos[0].Services.GetRequiredService<IGrainFactory>();

    /// <summary>How often lock grains have been asked for a lock.</summary>
    public long AcquireCalls => Interlocked.Read(ref _acquireCalls);

    /// <summary>Identifies the silo of the calling grain.</summary>
    public int CurrentSilo => _silos.FindIndex(silo =>
        silo.Services.GetRequiredService<IGrainContextAccessor>().GrainContext!.Address.SiloAddress!
            .Equals(silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress));

    /// <summary>The grain factory that the calling grain would use.</summary>
    public IGrainFactory LocalGrains => _silos[CurrentSilo].Services.GetRequiredService<IGrainFactory>();

    public async Task StartAsync(int masters)
    {
        while (_masters.Count < masters)
        {
            _masters.Add(await RedisServer.StartAsync());
        }

        var ports = FreePorts.Find(4);
        for (var i = 0; i < 2; i++)
        {
            var builder = Host.CreateApplicationBuilder();
            builder.Logging.ClearProviders();
            builder.Services.AddSingleton<IIncomingGrainCallFilter>(this);
            builder.Services.AddRedisLeaseStore(new RedisLeaseOptions
            {
                Masters = _masters.ConvertAll(static master => master.EndPoint),
                YoungMasters = YoungMasters.Allow,
            });
            builder.UseOrleans(silo => silo
                .UseLocalhostClustering(ports[i], ports[2 + i], new IPEndPoint(IPAddress.Loopback, ports[0]))
                .AddLockGrains());
            _silos.Add(builder.Build());
            await _silos[i].StartAsync();
        }
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.MethodName == nameof(ILockGrain.AcquireAsync))
        {
            Interlocked.Increment(ref _acquireCalls);
        }

        return context.Invoke();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in Enumerable.Reverse(_silos))
        {
            await silo.StopAsync(TimeSpan.FromSeconds(2)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            silo.Dispose();
        }

        await Task.WhenAll(_masters.Select(static master => master.DisposeAsync().AsTask()));
    }
}
