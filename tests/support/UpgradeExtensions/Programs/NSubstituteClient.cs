using LockActors.Actors;
using LockActors.Client;
using LockActors.Hosting;
using NSubstitute;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>The recipes work with a substituted client.</summary>
internal sealed class NSubstituteClient : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        await using var real = new LockClient(service);
        var client = Substitute.For<ILockClient>();
        client.AcquireAsync(default).Answers(call => real.AcquireAsync(call.Arg<LockKey>()));
        client.TryAcquireAsync(default).Answers(call => real.TryAcquireAsync(call.Arg<LockKey>()));

        await client.RunAsync("a", (_, _) => Task.CompletedTask);
        await (await client.AcquireAllAsync(new LockKey[] { "b" })).DisposeAsync();
        using var worker = new Worker(client);
        await worker.StartAsync(CancellationToken.None);
        await worker.ExecuteTask!;

        Assert.Equal(3, client.ReceivedCalls().Count());
    }

    private sealed class Worker(ILockClient client) : LockBackgroundService(client, "c")
    {
        protected override Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }
}
