using LockActors.Client.Http;
using LockActors.Wire;

namespace LockActors.Cli.Backends;

/// <summary>Asks a lock server why a request is still waiting. It makes calls of its own, so that their failures are
/// not mixed up with those of the request for the lock.</summary>
internal sealed class ServerWaitDiagnoser(HttpSender calls) : IWaitDiagnoser
{
    private const int InternalServerError = 500;
    private static readonly TimeSpan Timeout = new HttpLockOptions().Timeout;

    /// <summary>Reads the lock from the server. A lock that no silo has loaded yet cannot be read without the store. If
    /// the server is unreachable, the lock request reports that itself.</summary>
    public async Task<(LockSnapshot? Found, bool SuspectsStore)> ReadAsync(
        LockKey key, CancellationToken cancellationToken)
    {
        var answer = await GetAsync(HttpSender.PathOf(key), cancellationToken).ConfigureAwait(false);
        return answer.Read(WireJson.Default.LockItem)?.ToSnapshot() is { } found
            ? (found, found.State is LockState.Paused or LockState.Granting)
            : (null, answer.Status >= InternalServerError);
    }

    public async Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken)
    {
        var answer = await GetAsync("/health/ready", cancellationToken).ConfigureAwait(false);
        return answer.Read(WireJson.Default.HealthAnswer) is { Failing: { Count: > 0 } failing }
            ? ReadinessFailureText.Explain(failing)
            : null;
    }

    public void Dispose() => calls.Dispose();

    private ValueTask<HttpResult> GetAsync(string path, CancellationToken cancellationToken) =>
        calls.SendAsync(HttpMethod.Get, path, null, Timeout, cancellationToken);
}
