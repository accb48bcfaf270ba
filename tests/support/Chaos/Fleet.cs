using System.ComponentModel;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>The silos and the client processes that share one store.</summary>
internal abstract class Fleet : IDisposable
{
    public const string Drain = "drain a silo";

    public const int StandbysInUse = 7001;

    protected Fleet() => AppDomain.CurrentDomain.ProcessExit += EndAll;

    /// <summary>The HTTP addresses of the silos that have one.</summary>
    public abstract Uri[] Servers { get; }

    /// <summary>The output of each silo, over all its restarts.</summary>
    public abstract string[][] SiloLogs { get; }

    public abstract Harm[] Harms { get; }

    /// <summary>Short faults that go on beside the <see cref="Harms"/>, whose restarts take long.</summary>
    public virtual Harm[] FrequentHarms => [];

    public List<ClientProcess> Clients { get; } = [];

    public IEnumerable<string> Errors => SiloLogs.SelectMany(static log => log)
        .Where(static line => line.Contains("broke an invariant", StringComparison.Ordinal))
        .Concat(Clients.SelectMany(static client => client.Errors));

    /// <summary>Of the product alone: Orleans warns of a busy machine.</summary>
    public IEnumerable<string> Warnings => SiloLogs.SelectMany(static log => log)
        .Where(static line => ServerLog.IsWarning(line) && line.Contains(": LockActors.", StringComparison.Ordinal))
        .Concat(Clients.SelectMany(static client => client.Warnings));

    public int SwitchesToStandbys =>
        SiloLogs.Sum(static log => log.Count(
            static line => line.Contains($"[{StandbysInUse}]", StringComparison.Ordinal)))
        + Clients.Sum(static client => client.SwitchesToStandbys);

    protected string ClusterId { get; } = $"chaos-{Guid.NewGuid():N}";

    protected Harm[] ClientHarms =>
    [
        Harm.Of("kill a client", Clients, static one => one.Current.KillAsync(), static one => one.StartAsync()),
        Harm.Of(
            "freeze a client", Clients,
            static one => one.Current.Process.FreezeAsync(), static one => one.Current.Process.ThawAsync()),
    ];

    public async Task StartAsync()
    {
        await StartSilosAsync();
        await Task.WhenAll(Clients.Select(static client => client.StartAsync()));
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= EndAll;
        EndAll(null, EventArgs.Empty);
    }

    protected abstract Task StartSilosAsync();

    protected abstract void EndSilos();

    protected static async Task SignalAsync(Func<Task> signal)
    {
        try
        {
            await signal();
        }
        catch (Exception error) when (error is Win32Exception or IOException or InvalidOperationException)
        {
            // It found just now that it was declared dead, and ended by itself.
        }
    }

    private void EndAll(object? sender, EventArgs e)
    {
        Clients.ForEach(static client => client.Dispose());
        EndSilos();
    }
}
