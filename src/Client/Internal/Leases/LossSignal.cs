namespace LockActors.Client;

/// <summary>The source of a holder's LostToken, allocated only if the holder reads the token.</summary>
internal struct LossSignal
{
    private CancellationTokenSource? _source;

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
        if (_source is { } source)
        {
            LossCallbackDispatcher.Shared.Cancel(source, onFailure);
        }
    }
}
