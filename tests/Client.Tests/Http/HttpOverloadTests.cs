using System.Collections.Concurrent;
using LockActors.Client.Http;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

public sealed class HttpOverloadTests
{
    [Fact]
    public async Task Acquires_BeyondTheBound_WaitBehindARenewalButNotForCallsThatHang()
    {
        var clock = new SimClock();
        using var server = new SilentServer();
        using var service = new HttpLockService(
            new Uri("http://127.0.0.1:1"), new() { CreateHandler = () => server }, clock);
        for (var i = 0; i < AcquireGate.Capacity + 10; i++)
        {
            _ = service.AcquireAsync($"k{i}", new() { Id = RequestId.New() }).AsTask().Observed();
        }

        _ = service.RenewAsync("held", LeaseId.New(), TimeSpan.FromMinutes(1)).AsTask().Observed();

        await UntilAsync("renew", 1);
        await UntilAsync("acquire", AcquireGate.Capacity);
        clock.Advance(AcquireGate.TransportStallTimeout);
        await UntilAsync("acquire", AcquireGate.Capacity + 10);

        Task UntilAsync(string verb, int count) => Poll.UntilAsync(
            () => server.Verbs.Count(each => each == verb) == count, $"{count} × {verb}", TimeSpan.FromMinutes(1));
    }

    private sealed class SilentServer : HttpMessageHandler
    {
        public ConcurrentQueue<string> Verbs { get; } = new();

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Verbs.Enqueue(request.RequestUri!.OriginalString.Split('/')[^1]);
            return new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
        }
    }
}
