using LockActors.Client.Http;
using LockActors.Monitoring;

namespace LockActors.Cli.Backends;

/// <summary>A lock server, reached over HTTP.</summary>
internal sealed class ServerBackend : ILockBackend
{
    private readonly Session _session;
    private readonly HttpLockService _service;

    /// <param name="server">The server that the command line names, if any.</param>
    /// <param name="wait">How long the command waits for a lock.</param>
    public ServerBackend(Session session, string? server, TimeSpan wait)
    {
        _session = session;
        _service = session.Open(server, wait);
        Name = session.Opened!;
    }

    public string Name { get; }

    public ILockService Service => _service;

    public async Task<TimeSpan> ConnectAsync(TimeSpan wait, bool isAsked, CancellationToken cancellationToken)
    {
        var time = _session.Time;
        var begun = time.Monotonic();
        try
        {
            await _service.PingAsync(cancellationToken).ConfigureAwait(false);
            return wait;
        }
        catch (LockUnavailableException) when (isAsked && _session.LastFailure is { MayPass: true })
        {
            // Do not retry a server that uses HTTPS: that will not change.
            var hint = await ServerAddressDiagnoser.FindHttpsAsync(Name, _session.LastFailure, time)
                .ConfigureAwait(false);
            if (hint is not null)
            {
                throw;
            }

            var left = DurationText.LeftOf(wait, time.Monotonic() - begun);
            if (left <= TimeSpan.Zero)
            {
                throw;
            }

            _session.SayTryingAgain();
            return left;
        }
    }

    public IWaitDiagnoser CreateDiagnoser() =>
        new ServerWaitDiagnoser(new HttpSender(new Uri(Name), _session.HttpOptions(), _session.Time));

    public ValueTask<LockSnapshot> GetAsync(LockKey key) => _service.GetAsync(key);

    public ValueTask<LockPage> ListAsync(LockQuery query) => _service.ListAsync(query);

    public ValueTask<RevokeOutcome> RevokeAsync(LockKey key, FencingToken? token, RevokeNote note) =>
        _service.RevokeAsync(key, token, note);

    public ValueTask DisposeAsync()
    {
        _service.Dispose();
        return default;
    }
}
