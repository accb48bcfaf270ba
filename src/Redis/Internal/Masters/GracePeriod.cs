using System.Globalization;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>When one Redis may place new leases. A server that restarted, or a replica that took over, may have
/// forgotten some, and their holders put them back first.</summary>
/// <remarks>Also where replicas are waited for: <c>WAIT</c> does not say which of them have a lease, and on one whose
/// clock is ahead it is over.</remarks>
/// <param name="length">How long they have.</param>
/// <param name="time">The clocks.</param>
internal sealed class GracePeriod(TimeSpan length, TimeProvider time)
{
    private readonly Lock _gate = new();
    private string _since = "";
    private TimeSpan? _until;
    private long _epoch;

    /// <summary>Whether a lease may be placed now. While the server is not known it may not.</summary>
    public bool IsOver { get; private set => Volatile.Write(ref field, value); }

    /// <summary>Whether the server has said since when it serves.</summary>
    public bool IsKnown => Left() is not null;

    /// <summary>Changes whenever another server may answer.</summary>
    public long Epoch => Volatile.Read(ref _epoch);

    /// <summary>How long no lease may be placed yet; null while the server is not known.</summary>
    public TimeSpan? Left()
    {
        lock (_gate)
        {
            var left = _until - time.Monotonic();
            IsOver = left <= TimeSpan.Zero;
            return left < TimeSpan.Zero ? TimeSpan.Zero : left;
        }
    }

    /// <summary>The next answer may be another server's.</summary>
    public void Forget()
    {
        lock (_gate)
        {
            (_until, IsOver) = (null, false);
            _epoch++;
        }
    }

    /// <summary>Takes what the server said of itself.</summary>
    /// <param name="reply">The answer of <see cref="Scripts.ServerScripts.Serving"/>; null where it may not tell, and
    /// nothing is known of it.</param>
    /// <param name="epoch">When it was asked.</param>
    /// <returns>What is new about it.</returns>
    public ServerNews Take(RedisResult? reply, long epoch)
    {
        lock (_gate)
        {
            if (epoch != _epoch)
            {
                return ServerNews.None;
            }

            var now = time.Monotonic();
            if (reply is not { Length: 3 })
            {
                (_until, IsOver) = (now, true);
                return ServerNews.None;
            }

            var (since, served, uptime) = ((string?)reply[0] ?? "", Span(reply[1]), Span(reply[2]));
            var left = served >= length ? TimeSpan.Zero
                : served < TimeSpan.Zero ? length
                : length - served;
            (_until, IsOver) = (now + left, left == TimeSpan.Zero);
            var (isFirst, isNew) = (_since.Length == 0, since != _since);
            _since = since;
            return new ServerNews(IsAnother: isNew && !isFirst, Age: isNew ? uptime : null);
        }
    }

    /// <summary>Says why there is no lease, for people.</summary>
    public static string Describe(string master, TimeSpan left) => string.Create(
        CultureInfo.InvariantCulture,
        $"{master} restarted or took over and may have forgotten leases, so it grants no lock for another "
        + $"{Ranges.Show(TimeSpan.FromSeconds(Math.Ceiling(left.TotalSeconds)))} (GracePeriod)");

    private static TimeSpan Span(RedisResult milliseconds) => Expiry.In((long)milliseconds);
}
