using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace LockActors.Grains.Tests;

/// <summary>Keeps a silo from reading its connections, as a pause does. The messages arrive when it opens again.
/// </summary>
internal sealed class ConnectionGate
{
    private volatile TaskCompletionSource? _closed;

    public void Close() => _closed ??= new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Open() => Interlocked.Exchange(ref _closed, null)?.SetResult();

    public void AddTo(IConnectionBuilder pipeline) => AddTo(pipeline, only: null);

    /// <param name="only">The other end of the connections to gate, or null for any.</param>
    public void AddTo(IConnectionBuilder pipeline, EndPoint? only) => pipeline.Use(next => connection =>
    {
        if (only?.Equals(connection.RemoteEndPoint) != false)
        {
            connection.Transport = new GatedPipe(connection.Transport, this);
        }

        return next(connection);
    });

    private sealed class GatedPipe(IDuplexPipe inner, ConnectionGate gate) : PipeReader, IDuplexPipe
    {
        public PipeReader Input => this;

        public PipeWriter Output => inner.Output;

        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            var result = await inner.Input.ReadAsync(cancellationToken);
            await (gate._closed?.Task ?? Task.CompletedTask);
            return result;
        }

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return false;
        }

        public override void AdvanceTo(SequencePosition consumed) => inner.Input.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
            inner.Input.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.Input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Input.Complete(exception);
    }
}
