namespace LockActors.Simulation.Swarm;

/// <summary>The connection of an HTTP client through a load balancer. It stays with one server until that ends, or
/// leaves a request unanswered.</summary>
internal sealed class HttpConnection(World world, Node client) : HttpMessageHandler
{
    private static readonly TimeSpan ResetLatency = TimeSpan.FromMilliseconds(3);

    private SiloProcess? _server;

    /// <summary>The servers that have got its requests.</summary>
    public HashSet<Node> Servers { get; } = [];

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var server = _server = _server is { Status: SiloStatus.Active, Node.IsGone: false }
            ? _server
            : world.Simulator.Random.OneOf(world.Cluster.Running)
                ?? throw new HttpRequestException("Connection refused");
        Servers.Add(server.Node);
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var response =
            new TaskCompletionSource<HttpResponseMessage>(TaskCreationOptions.RunContinuationsAsynchronously);
        var aborted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Network.Send(client, server.Node, () => world.Watch(ServeAsync()));
        world.Ended += OnEnded;
        try
        {
            return await response.Task.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            world.Network.Send(client, server.Node, () => aborted.TrySetResult());
            _server = null;
            throw;
        }
        finally
        {
            world.Ended -= OnEnded;
        }

        async Task ServeAsync()
        {
            var served = await world.Callers.ServerOn(server).ServeAsync(client, request, body, aborted.Task);
            world.Network.Send(server.Node, client, () => response.TrySetResult(served));
        }

        void OnEnded(Node process)
        {
            if (process == server.Node)
            {
                client.After(ResetLatency, () => response.TrySetException(new HttpRequestException("Reset")));
            }
            else if (process == client)
            {
                server.Node.After(ResetLatency, () => aborted.TrySetResult());
            }
        }
    }
}
