using System.Text.Json;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>All processes of one system: its servers, and as many client processes as its scenarios need.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private readonly List<Child> _clients = [];
    private readonly List<int> _siloPorts = [];
    private readonly CancellationToken _cancellationToken;

    private Deployment(Contender contender, CancellationToken cancellationToken)
    {
        Contender = contender;
        _cancellationToken = cancellationToken;
    }

    public Contender Contender { get; }

    public Backend Backend { get; } = new();

    /// <summary>Starts the servers. A client process starts when it is first needed.</summary>
    /// <param name="cancellationToken">Also cancels all later calls.</param>
    public static async Task<Deployment> StartAsync(
        Contender contender, ServerProgram program, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var deployment = new Deployment(contender, cancellationToken);
        try
        {
            await deployment.Backend.StartAsync(contender, program, cancellationToken);
            return deployment;
        }
        catch
        {
            await deployment.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a scenario, and returns what each client process saw.</summary>
    public async Task<Measured[]> RunAsync(Scenario scenario, TimeSpan duration)
    {
        await StartClientsAsync(scenario.Processes);
        var order = Order.Run(scenario, duration);
        return await Task.WhenAll(
            _clients.Take(scenario.Processes).Select(client => client.AskAsync<Measured>(order, _cancellationToken)));
    }

    /// <summary>Lets the first client do some work, and returns what it has used since its start.</summary>
    public async Task<Usage> AskAsync(Work work, int keys = 0)
    {
        await StartClientsAsync(1);
        return await _clients[0].AskAsync<Usage>(new Order(work, Keys: keys), _cancellationToken);
    }

    /// <summary>The messages that silos have sent, and the seconds of JIT compilation of silos and clients.</summary>
    public async Task<(double Messages, double Compiling)> ReadMetricsAsync()
    {
        var silos = await Backend.ReadMetricsAsync(_cancellationToken);
        var clients = await Task.WhenAll(
            _clients.Select(client => client.AskAsync<Usage>(new Order(Work.Usage), _cancellationToken)));
        return (silos.Messages, silos.Compiling + clients.Sum(static usage => usage.Compiling));
    }

    public ValueTask DisposeAsync()
    {
        _clients.ForEach(static client => client.Dispose());
        return Backend.DisposeAsync();
    }

    private async Task StartClientsAsync(int count)
    {
        while (_clients.Count < count)
        {
            _siloPorts.AddRange(FreePorts.Find(1));
            var opening = JsonSerializer.Serialize(
                Backend.OpeningFor(Contender.Kind) with { Reuse = Contender.Reuse, SiloPorts = [.. _siloPorts] });
            _clients.Add(Contender.Release is { } release
                ? Child.Start(Contender.Name, "dotnet", [release.Client, opening])
                : Child.StartSelf(Contender.Name, [ClientRole.Command, opening]));
            await _clients[^1].HearAsync<Usage>(_cancellationToken);
        }
    }
}
