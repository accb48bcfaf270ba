using LockActors.Monitoring;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Client.Http;

/// <summary>The <see cref="ILockService"/> that calls a lock server over HTTP. A waiting request long-polls, and
/// resumes with the same request id if the connection breaks or the server restarts.</summary>
/// <remarks>A lease's validity is counted from before the request that returned it was sent.</remarks>
public sealed partial class HttpLockService
    : ILockService, ILeaseDurabilityInfo, IHasStoreFindings, ILocalWaitRecorder, ICallerSummaryRecorder,
        IHasWaitReporter, IDisposable
{
    private readonly HttpLockOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly HttpSender _calls;
    private readonly HttpBatcher _batches;
    private readonly WaitReporter _reporter;
    private readonly HttpSummarySender _summaries;

    /// <summary>Creates a lock service that calls a lock server.</summary>
    /// <param name="server">The server's address, for example <c>http://127.0.0.1:8080</c>.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="HttpLockOptions"/>.</param>
    /// <param name="time">The time provider; the lock client must use the same one. Default: the system's.</param>
    /// <param name="log">The logger for failures. Default: none.</param>
    /// <exception cref="ArgumentException">The address is not an absolute HTTP or HTTPS URL, or contains a user name or
    /// password.</exception>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range; the message states the value and the
    /// range.</exception>
    public HttpLockService(
        Uri server,
        HttpLockOptions? options = null,
        TimeProvider? time = null,
        ILogger<HttpLockService>? log = null)
    {
        _options = options ?? new HttpLockOptions();
        ServerAddress.Require(server, isResolved: _options.CreateHandler is not null);
        _options.Validate();
        _time = time ?? TimeProvider.System;
        _single = new SingleRenewalFallback(this, _time);
        _log = log ?? NullLogger<HttpLockService>.Instance;
        _calls = new HttpSender(server, _options, _time);
        _batches = new HttpBatcher(_calls, _options, _time);
        _summaries = new HttpSummarySender(_calls, _options, _time);
        _reporter = new WaitReporter(_summaries.Send, _time);
        NewAcquires = new(_time, AcquireGate.TransportStallTimeout);
    }

    /// <summary>Limits the acquires that the server has neither answered nor queued.</summary>
    internal AcquireGate NewAcquires { get; }

    bool ILeaseDurabilityInfo.LeasesOutliveProcess => true;

    WaitReporter IHasWaitReporter.Reporter => _reporter;

    /// <summary>The failure of the most recent request; null if it succeeded.</summary>
    internal HttpFailure? LastFailure => _calls.LastFailure;

    /// <summary>Closes the connections and aborts the requests in flight.</summary>
    public void Dispose()
    {
        _calls.Dispose();
        NewAcquires.Dispose();

        // After the sender, so that the last summaries are dropped instead of being started and aborted.
        _reporter.Dispose();
    }

    bool ILocalWaitRecorder.Record(in LocalWait wait) => _reporter.Record(wait);

    ValueTask<bool> ICallerSummaryRecorder.RecordAsync(LockKey key, CallerSummary summary) =>
        new(_summaries.Send([new(key, summary)])[0]);
}
