using System.Net;
using LockActors.Contracts;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Bench.Overload;

/// <summary>Silos in this process with default settings.</summary>
internal sealed class LocalSilos : IIncomingGrainCallFilter, IAsyncDisposable
{
    /// <summary>The prefix of the keys that <see cref="HangFor"/> affects.</summary>
    public const string HungPrefix = "hung/";

    private readonly List<IHost> _silos = [];
    private long _acquireCalls;
    private volatile Task _hang = Task.CompletedTask;

    public IGrainFactory Grains => _silos[0].Services.GetRequiredService<IGrainFactory>();

    public LossWarnings Losses { get; } = new();

    /// <summary>How often lock grains have been asked for a lock.</summary>
    public long AcquireCalls => Interlocked.Read(ref _acquireCalls);

    /// <summary>Identifies the silo of the calling grain.</summary>
    public int CurrentSilo => _silos.FindIndex(silo =>
        silo.Services.GetRequiredService<IGrainContextAccessor>().GrainContext!.Address.SiloAddress!
            .Equals(silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress));

    /// <summary>The grain factory that the calling grain would use.</summary>
    public IGrainFactory LocalGrains => _silos[CurrentSilo].Services.GetRequiredService<IGrainFactory>();

    /// <param name="masters">The addresses of one Redis, or of the masters of Redlock.</param>
    public async Task StartAsync(int count, string[] masters)
    {
        var ports = FreePorts.Find(2 * count);
        for (var i = 0; i < count; i++)
        {
            var builder = Host.CreateApplicationBuilder();
            builder.Logging.ClearProviders().AddProvider(Losses)
                .AddFilter(static (category, _) => category == LossWarnings.Category);
            builder.Services.AddSingleton<IIncomingGrainCallFilter>(this);
            builder.Services.AddRedisLeaseStore(new RedisLeaseOptions
            {
                Masters = masters,
                YoungMasters = YoungMasters.Allow,
            });
            builder.UseOrleans(silo => silo
                .UseLocalhostClustering(ports[i], ports[count + i], new IPEndPoint(IPAddress.Loopback, ports[0]))
                .AddLockGrains());
            _silos.Add(builder.Build());
            await _silos[i].StartAsync();
        }
    }

    /// <summary>Holds back all calls to the grains of some keys, as if their silo hung.</summary>
    public void HangFor(TimeSpan duration) => _hang = Task.Delay(duration);

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.MethodName == nameof(ILockGrain.AcquireAsync))
        {
            Interlocked.Increment(ref _acquireCalls);
        }

        return !_hang.IsCompleted && $"{context.TargetId.Key}".StartsWith(HungPrefix, StringComparison.Ordinal)
            ? InvokeLaterAsync()
            : context.Invoke();

        async Task InvokeLaterAsync()
        {
            await _hang;
            await context.Invoke();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in Enumerable.Reverse(_silos))
        {
            await silo.StopAsync(TimeSpan.FromSeconds(2)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            silo.Dispose();
        }

        Losses.Dispose();
    }
}
