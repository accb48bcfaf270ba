using System.Net;

namespace LockActors.Client.Http;

/// <summary>A request body that notices when an application's handler retries or hedges its request.</summary>
internal sealed class ResendDetectingContent : ByteArrayContent
{
    private readonly byte[] _body;
    private int _sends;

    public ResendDetectingContent(byte[] body)
        : base(body) => _body = body;

    public bool WasResent => Volatile.Read(ref _sends) > 1;

    protected override Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _sends);
        return stream.WriteAsync(_body, cancellationToken).AsTask();
    }
}
