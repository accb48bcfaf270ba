using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>One handler's subscription to a pub/sub channel. It must be disposed even if it has failed, because the
/// client library keeps the handler, and the connection may belong to the application and stay open.</summary>
/// <remarks>No failure is reported, because notifications are only hints: waiters also poll.</remarks>
internal sealed class ChannelSubscription : IDisposable
{
    /// <summary>The client library loses a subscription that begins while the last one of its channel ends. The lock is
    /// static because several stores may share a connection. It is held only while a request is queued.</summary>
    private static readonly Lock Requests = new();

    private readonly RedisChannel _channel;
    private readonly Action<RedisChannel, RedisValue> _handler;

    public ChannelSubscription(
        IConnectionMultiplexer connection, RedisChannel channel, Action<RedisChannel, RedisValue> handler)
    {
        Connection = connection;
        _channel = channel;
        _handler = handler;
        Confirmation = BackgroundWork.Detach(SubscribeAsync);
        BackgroundWork.Watch(Confirmation, Ignore);
    }

    public IConnectionMultiplexer Connection { get; }

    /// <summary>Completes when Redis has confirmed the subscription, and fails if Redis has not.</summary>
    public Task Confirmation { get; }

    /// <summary>Unsubscribes in the background.</summary>
    public void Dispose() => BackgroundWork.Watch(BackgroundWork.Detach(UnsubscribeAsync), Ignore);

    private static void Ignore(Exception error)
    {
    }

    /// <summary>An async method, because the client library throws at once behind a proxy without pub/sub.</summary>
    private async Task SubscribeAsync() =>
        await Send(subscriber => subscriber.SubscribeAsync(_channel, _handler)).ConfigureAwait(false);

    /// <summary>Waits for the reply to the subscription first. Before that reply, the client library only forgets the
    /// handler, and the channel would stay subscribed in Redis for the life of the connection.</summary>
    private async Task UnsubscribeAsync()
    {
        // After a timeout the reply may still come. The reply to a ping comes after it.
        var reply = Confirmation;
        while (await TimesOutAsync(reply).ConfigureAwait(false) && Connection.IsConnected)
        {
            reply = Connection.GetSubscriber().PingAsync();
        }

        await Send(subscriber => subscriber.UnsubscribeAsync(_channel, _handler)).ConfigureAwait(false);
    }

    private static async Task<bool> TimesOutAsync(Task reply)
    {
        await reply.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reply.Exception?.InnerException is RedisTimeoutException;
    }

    private Task Send(Func<ISubscriber, Task> request)
    {
        lock (Requests)
        {
            return request(Connection.GetSubscriber());
        }
    }
}
