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

    /// <summary>Cancels the token. The application's callbacks run on another thread.</summary>
    /// <param name="onFailure">Called if a callback throws.</param>
    public readonly void Fire(Action<Exception> onFailure)
    {
        if (Unfired is { } source)
        {
            LossCallbackDispatcher.Shared.Cancel(source, onFailure);
        }
    }
}
