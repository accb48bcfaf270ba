namespace LockActors.Client;

/// <summary>The source of a holder's LostToken, allocated only if the holder reads the token.</summary>
internal struct LossSignal
{
    private CancellationTokenSource? _source;

    /// <summary>The source, if the holder has read the token and it has not fired yet.</summary>
    public readonly CancellationTokenSource? Unfired => _source is { IsCancellationRequested: false } ? _source : null;

    /// <summary>Returns the token.</summary>
    /// <param name="isOver">Whether to return a cancelled token if none was created before.</param>
    public CancellationToken Token(bool isOver)
    {
        if (_source is null && isOver)
        {
            return new CancellationToken(canceled: true);
        }

        return (_source ??= new CancellationTokenSource()).Token;
    }

    /// <summary>Cancels the tokens of leases that are lost. Every loss is signalled here. The application's callbacks
    /// run on other threads.</summary>
    public static void Fire(params IEnumerable<HeldLease> leases)
    {
        var losses = new List<(CancellationTokenSource, Action<Exception>)>();
        foreach (var lease in leases)
        {
            if (lease.UnfiredLossSource() is { } source)
            {
                losses.Add((source, lease.OnLossCallbackFailed));
            }
        }

        if (losses.Count > 0)
        {
            LossCallbackDispatcher.Shared.Cancel(losses);
        }
    }
}
