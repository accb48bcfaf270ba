using LockActors.Wire;

namespace LockActors.Client.Http;

public sealed partial class HttpLockService
{
    /// <inheritdoc/>
    /// <remarks>The server performs the search. A server without that route finds no deadlocks.</remarks>
    public async ValueTask<IReadOnlyList<DeadlockLink>> FindDeadlockAsync(
        LockKey key, DeadlockQuery query, CancellationToken cancellationToken = default)
    {
        var answer = await _calls.PostAsync(
            key, "deadlock", DeadlockBody.Of(query), WireJson.Default.DeadlockBody, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return answer.Status == Ok && answer.Read(WireJson.Default.DeadlockAnswer) is { } found
            ? Read(found, static found => found.ToCycle(), key)
            : [];
    }
}
