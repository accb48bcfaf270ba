using System.Runtime.InteropServices;

namespace LockActors.Silo.Hosting;

/// <summary>Reopens the audit file on SIGHUP, which log rotation tools send after moving it. With an audit file, that
/// signal does not stop the server.</summary>
internal sealed class AuditFileReopener(AuditFile file) : IHostedService, IDisposable
{
    private PosixSignalRegistration? _registration;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _registration = PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnHangUp);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _registration?.Dispose();

    private void OnHangUp(PosixSignalContext signal)
    {
        signal.Cancel = true;
        file.Reopen();
    }
}
