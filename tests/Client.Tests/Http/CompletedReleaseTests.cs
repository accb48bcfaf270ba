using System.Net.Http.Json;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

/// <summary>A completed release has reached the server. The client's clock only moves when a test moves it.</summary>
public sealed class CompletedReleaseTests : IAsyncLifetime
{
    private readonly SimClock _clock = new();
    private readonly Network _network = new();
    private RunningServer _server = null!;
    private HttpLockService _service = null!;
    private LockClient _client = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync();
        _service = new(
            _server.Address, new() { Timeout = PatientHttp.Timeout, CreateHandler = () => _network }, _clock);
        _client = new(_service, time: _clock);
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        _service.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Dispose_InALoop_FreesTheLockEachTime()
    {
        for (var i = 0; i < 10; i++)
        {
            await (await _client.AcquireAsync(Some.Key)).DisposeAsync();

            Assert.Equal(LockState.Free, await StateAsync());
        }
    }

    [Fact]
    public async Task Dispose_OverASlowNetwork_WaitsForTheServer()
    {
        var handle = await _client.AcquireAsync(Some.Key);
        var arrival = _network.Delay();

        var disposing = handle.DisposeAsync().AsTask();
        _clock.Advance(2);

        Assert.Equal(LockState.Held, await StateAsync());
        Assert.False(disposing.IsCompleted);
        arrival.SetResult();
        await disposing.Soon();
        Assert.Equal(LockState.Free, await StateAsync());
    }

    [Fact]
    public async Task Acquire_OfAnEarlierClientThatAsksToKeep_IsGrantedWithoutAnOffer()
    {
        using var http = new HttpClient { BaseAddress = _server.Address };

        using var response = await http.PostAsJsonAsync("v1/locks/k/acquire", new { keep = true, tokenBlock = 17 });

        var answer = await response.Content.ReadAsStringAsync();
        Assert.Contains("\"granted\"", answer, StringComparison.Ordinal);
        Assert.DoesNotContain("keepMs", answer, StringComparison.Ordinal);
    }

    private async Task<LockState> StateAsync() => (await _server.Service.GetAsync(Some.Key)).State;

    private sealed class Network() : DelegatingHandler(new SocketsHttpHandler())
    {
        private Task _arrival = Task.CompletedTask;

        /// <summary>Holds requests back until the result is completed.</summary>
        public TaskCompletionSource Delay()
        {
            var arrival = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _arrival = arrival.Task;
            return arrival;
        }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await _arrival.WaitAsync(cancellationToken).ConfigureAwait(false);
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }
}
