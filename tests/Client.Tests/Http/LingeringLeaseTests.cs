using System.Net;
using System.Net.Http.Json;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

/// <summary>A lock that one client of a server takes again and again. The clock of that client stands still.</summary>
public sealed class LingeringLeaseTests : IAsyncLifetime
{
    private readonly SimClock _clock = new();
    private readonly Wiretap _wire = new();
    private RunningServer _server = null!;
    private HttpLockService _service = null!;
    private LockClient _client = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync();
        _service = new(_server.Address, new() { Timeout = PatientHttp.Timeout, CreateHandler = () => _wire }, _clock);
        _client = new(_service, time: _clock);
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        _service.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Lock_FromItsThirdUse_CostsNoRequestForFiveMilliseconds()
    {
        await UseAsync(times: 100);

        Assert.Equal(5, _wire.Requests);
        _clock.Advance(0.005);
        await UntilFreeAsync();
    }

    [Fact]
    public async Task Service_ThatIsDisposedOf_GivesTheLeaseBackFirst()
    {
        await UseAsync(times: 3);

        _service.Dispose();

        Assert.Equal(6, _wire.Requests);
    }

    [Fact]
    public async Task Server_OfAnEarlierReleaseAtTheSameAddress_IsAskedOnce()
    {
        _wire.RefusesKeep = true;

        await UseAsync(times: 10);

        Assert.Equal(21, _wire.Requests);
        await UntilFreeAsync();
    }

    private async Task UseAsync(int times)
    {
        var token = default(FencingToken);
        for (var i = 0; i < times; i++)
        {
            await using var handle = await _client.TryAcquireAsync(Some.Key);
            Assert.True(handle!.Token > token);
            token = handle.Token;
        }
    }

    private Task UntilFreeAsync() => Poll.UntilAsync(
        async () => (await _server.Service.GetAsync(Some.Key)).State == LockState.Free,
        "a free lock",
        TimeSpan.FromSeconds(20));

    private sealed class Wiretap() : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _requests;

        public int Requests => Volatile.Read(ref _requests);

        public bool RefusesKeep { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _requests);
            var refusal = new { status = 400, field = "keep", detail = "keep is not a field of this request." };
            return RefusesKeep && (await request.Content!.ReadAsStringAsync(cancellationToken)).Contains("\"keep\"")
                ? new(HttpStatusCode.BadRequest) { Content = JsonContent.Create(refusal) }
                : await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }
}
