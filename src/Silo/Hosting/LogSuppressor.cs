using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;

namespace LockActors.Silo.Hosting;

/// <summary>Silences the log after a failed start. The cause is reported in one line, which the follow-on errors would
/// bury.</summary>
internal sealed class LogSuppressor
    : IOptionsChangeTokenSource<LoggerFilterOptions>, IPostConfigureOptions<LoggerFilterOptions>
{
    private readonly CancellationTokenSource _muted = new();

    public string? Name => Options.DefaultName;

    /// <summary>Returning an already cancelled token would make its listener loop forever.</summary>
    public IChangeToken GetChangeToken() =>
        new CancellationChangeToken(_muted.IsCancellationRequested ? CancellationToken.None : _muted.Token);

    public void PostConfigure(string? name, LoggerFilterOptions options)
    {
        if (_muted.IsCancellationRequested)
        {
            options.Rules.Clear();
            options.MinLevel = LogLevel.None;
        }
    }

    public void Mute() => _muted.Cancel();
}
