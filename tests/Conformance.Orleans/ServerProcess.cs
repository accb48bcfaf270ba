using System.Net.Sockets;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Conformance.Orleans;

/// <summary>The server as it is shipped: a silo process, asked over HTTP. A second one shares its store, but not its
/// cluster.</summary>
public abstract class ServerProcess : IAsyncLifetime
{
    private readonly List<(ChildProcess Process, int Port)> _servers = [];
    private IAsyncDisposable? _store;

    /// <summary>Why the tests are skipped; null when they run.</summary>
    public abstract string? WhyMissing { get; }

    /// <summary>Whether the store has readers, permits and a wait queue of several instances.</summary>
    protected virtual bool SharesReadersAndQueue => true;

    /// <summary>Servers with one cluster id count as one lock service, and take over each other's readers and
    /// permits.</summary>
    private string[] OtherClusterId => SharesReadersAndQueue ? ["--cluster-id", "other"] : [];

    /// <summary>The file of a store that admits one server only. The other instance is then a process that opens the
    /// file itself.</summary>
    protected string? StoreFile { get; set; }

    /// <summary>Starts where the server keeps its leases.</summary>
    /// <returns>That, and the server's arguments.</returns>
    protected abstract Task<(IAsyncDisposable Store, string[] Args)> StartStoreAsync();

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        if (WhyMissing is not null)
        {
            return;
        }

        (_store, var args) = await StartStoreAsync();
        var first = StartServerAsync(args);
        await Task.WhenAll(
            first, StoreFile is null ? StartServerAsync([.. args, .. OtherClusterId]) : Task.CompletedTask);
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        _servers.ForEach(static server => server.Process.Dispose());
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
    }

    /// <summary>What a test works with.</summary>
    public ServiceUnderTest NewSubject() => new Subject(this);

    private static async Task UntilReadyAsync(ChildProcess process, Uri health)
    {
        using var http = new HttpClient();
        await Poll.UntilAsync(
            async () =>
            {
                Assert.False(process.HasEnded, string.Join('\n', process.Lines));
                try
                {
                    using var answer = await http.GetAsync(health);
                    return answer.IsSuccessStatusCode;
                }
                catch (Exception error) when (error is HttpRequestException or SocketException)
                {
                    return false;
                }
            },
            "the server to be ready",
            ChildProcess.Patience);
    }

    private Task StartServerAsync(string[] args)
    {
        var ports = FreePorts.Find(3);
        var start = Executables.OfThisBuild(
            "LockActors.Silo",
            [
                "--port", $"{ports[0]}", "--silo-port", $"{ports[1]}", "--gateway-port", $"{ports[2]}",
                .. args,
            ]);

        // What a lock means is tested here, not how fast this machine is.
        start.Environment["LOCKACTORS_STORE__COMMANDTIMEOUT"] = "00:00:10";
        start.Environment["LOCKACTORS_LIMITS__CONFIRMWINDOW"] = $"{RedisSubject.Limits.ConfirmWindow}";
        start.Environment["LOCKACTORS_LIMITS__LIVENESSWINDOW"] = $"{RedisSubject.Limits.LivenessWindow}";
        var process = new ChildProcess(start);
        _servers.Add((process, ports[0]));
        return UntilReadyAsync(process, new Uri($"http://127.0.0.1:{ports[0]}/health/ready"));
    }

    private sealed class Subject : RealTimeSubject
    {
        private readonly ServerProcess _fixture;

        public Subject(ServerProcess fixture)
        {
            _fixture = fixture;
            Service = ConnectOverHttp(fixture._servers[0].Port);
        }

        public override ILockService Service { get; }

        public override IEnumerable<string> Warnings => base.Warnings.Concat(
            _fixture._servers.SelectMany(static server => server.Process.Lines).Where(ServerLog.IsWarning));

        public override bool SharesReaders => _fixture.SharesReadersAndQueue;

        public override bool SharesRequestIds => _fixture.StoreFile is null;

        public override bool HasQueueInStore => _fixture.SharesReadersAndQueue;

        public override ILockService ConnectDistant() => ConnectOverHttp(_fixture._servers[0].Port, isDistant: true);

        public override ILockService ConnectToOtherInstance() =>
            _fixture.StoreFile is { } path ? StartService(OpenFile(path)) : ConnectOverHttp(_fixture._servers[1].Port);
    }
}
