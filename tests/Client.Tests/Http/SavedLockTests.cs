using System.Net;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

/// <summary>Saved locks at an earlier server, and on a network that loses responses.</summary>
public sealed class SavedLockTests : IAsyncLifetime, IDisposable
{
    private readonly Trip _trip = new();
    private RunningServer _server = null!;
    private HttpLockService _service = null!;
    private LockClient _client = null!;
    private SavedLock _saved = null!;

    public async Task InitializeAsync()
    {
        var patience = TimeSpan.FromMinutes(1);
        _server = await RunningServer.StartAsync();
        _service = new HttpLockService(_server.Address, new() { CreateHandler = () => _trip, Timeout = patience });
        _client = new LockClient(_service, new() { CleanupTimeout = patience });
        _saved = await (await _client.AcquireAsync(Some.Key, new() { Ttl = 9 * patience })).DetachAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose()
    {
        _client.Dispose();
        _service.Dispose();
        _trip.Dispose();
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.MethodNotAllowed)]
    [InlineData(HttpStatusCode.Forbidden)]
    public async Task Resume_AtAServerWithoutTheRoute_Renews(HttpStatusCode status)
    {
        _trip.On = (verb, _, next) => verb == "resume" ? Task.FromResult(new HttpResponseMessage(status)) : next();

        Assert.True(await ResumeAndReleaseAsync());
    }

    /// <summary>A renewal could be granted where the server cannot decide on a resume.</summary>
    [Fact]
    public async Task Resume_ThatIsUnavailable_DoesNotBecomeARenewal()
    {
        _trip.On = static (verb, _, next) =>
            verb == "resume" ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable)) : next();

        await Assert.ThrowsAsync<LockUnavailableException>(
            () => _client.TryResumeAsync(_saved, new() { Wait = TimeSpan.Zero }).Soon());
    }

    [Fact]
    public async Task Release_ThatTheClientRepeats_ReturnsTrue()
    {
        _trip.On = static (verb, number, next) =>
            (verb, number) is ("release", 1) ? Trip.LoseAnswerAsync(next) : next();

        Assert.True(await ResumeAndReleaseAsync());
    }

    [Fact]
    public async Task Release_ThatAnHttpHandlerRepeats_ReturnsTrue()
    {
        _trip.On = static async (_, _, next) =>
        {
            (await next()).Dispose();
            return await next();
        };

        Assert.True(await ResumeAndReleaseAsync());
    }

    private async Task<bool> ResumeAndReleaseAsync() =>
        await (await _client.TryResumeAsync(_saved).Soon())!.ReleaseAsync().Soon();
}
