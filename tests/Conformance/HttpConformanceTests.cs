using LockActors.Actors;
using LockActors.Silo.Hosting;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Conformance;

/// <summary>The suite over HTTP, on a real socket.</summary>
public sealed class HttpConformanceTests : ConformanceSuite
{
    /// <inheritdoc/>
    protected override async Task<ServiceUnderTest> StartAsync()
    {
        var subject = new Http();
        await subject.StartAsync();
        return subject;
    }

    private sealed class Http : ServiceUnderTest
    {
        private readonly SimClock _clock = new();
        private ILockService _service = null!;
        private int _port;

        public override ILockService Service => _service;

        public override TimeProvider Time => _clock;

        public async Task StartAsync()
        {
            var local = Own(new LocalLockService(new() { Audit = Log }, _clock));
            var app = Own(ServerHost.Build(new ServerSettings { Http = new HttpSettings { Port = 0 } }, builder =>
            {
                builder.Logging.AddProvider(Log);
                builder.Services.AddSingleton<TimeProvider>(_clock);
                builder.Services.AddSingleton<ILockService>(local);
            }));
            await app.StartAsync();
            _port = new Uri(app.Urls.First()).Port;
            _service = ConnectOverHttp(_port);
        }

        public override ILockService ConnectDistant() => ConnectOverHttp(_port, isDistant: true);

        public override Task PassAsync(TimeSpan span)
        {
            _clock.Advance(span);
            return Task.CompletedTask;
        }
    }
}
