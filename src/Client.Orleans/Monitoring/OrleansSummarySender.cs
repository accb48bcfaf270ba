using LockActors.Contracts;
using LockActors.Monitoring;

namespace LockActors.Client.Orleans;

/// <summary>Sends a <see cref="CallerSummary"/> to the grain of its lock.</summary>
internal sealed class OrleansSummarySender(OrleansTransport transport) : ICallerSummaryRecorder
{
    public async ValueTask<bool> RecordAsync(LockKey key, CallerSummary summary)
    {
        try
        {
            await OrleansCallerContext.CallAsync(
                static it => it.transport.SendAsync(
                    it.key, grain => CallerSummaryEncoding.SendAsync(grain, it.summary), mayRunTwice: false),
                (transport, key, summary)).ConfigureAwait(false);
            return true;
        }
        catch (Exception error)
        {
            // A call filter would only reject the summary again.
            return !GrainCallErrors.IsOutage(error);
        }
    }
}
