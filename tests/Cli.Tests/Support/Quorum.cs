using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>Three Redis masters that have just started, and have never been used.</summary>
internal sealed class Quorum(RedisServer[] masters) : IAsyncDisposable
{
    public RedisServer this[int index] => masters[index];

    public string[] Addresses => [.. masters.Select(static master => $"{master.EndPoint},{PatientRedis.Words}")];

    /// <summary>The options of lockctl that name the masters.</summary>
    public string[] Store => ["--store", string.Join(',', Addresses)];

    public static async Task<Quorum> StartAsync() => new(await Task.WhenAll(Enumerable.Range(0, 3)
        .Select(static _ => RedisServer.StartAsync(new RedisServerOptions { MayHaveForgotten = true }))));

    public Task<(int Code, string Output, string Error)> LockCtlAsync(params string[] args) =>
        Called.LockCtlAsync(null, [.. args, .. Store]);

    public async Task InitAsync(params string[] options) =>
        Assert.Equal(ExitCodes.Ok, (await LockCtlAsync(["init", .. options])).Code);

    /// <summary>Records a <c>MaxTtl</c> of two hours, as a process does when it connects.</summary>
    public Task RecordMaxTtlAsync() =>
        Task.WhenAll(masters.Select(static master => master.AskAsync("SET {lock:}:maxttl 7200000 EX 86400")));

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(masters.Select(static master => master.DisposeAsync().AsTask()));
}
