using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>Lets the product's <see cref="MasterCopier"/> read and write the run of a master that a link has probed
/// last.</summary>
internal sealed class SimulatedCatchUpMaster(CatchUpSimulation run, MasterLink link) : ICatchUpMaster
{
    /// <summary>Small pages make a scan race with the clients.</summary>
    private const int KeysPerPage = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly Master _master = link.Master;
    private readonly int _runId = link.RunId;

    public IAsyncEnumerable<string[]> ScanLocksAsync() => ScanAsync(static keys => !keys.IsFree);

    public IAsyncEnumerable<string[]> ScanCountersAsync() => ScanAsync(static keys => keys.Fence.Length > 0);

    public Task<LockReading[]> ReadLocksAsync(IReadOnlyList<string> names)
    {
        run.Network.OnCopierCall(link);
        return CallAsync(() => names.Select(ReadLock).ToArray());
    }

    public Task<CounterReading[]> ReadCountersAsync(IReadOnlyList<string> names) =>
        CallAsync(() => names.Select(name => new CounterReading(name, _master[name].Fence, Left: null)).ToArray());

    public Task ClaimAsync() => WriteAsync(static () => { });

    public async Task<bool[]> WriteLocksAsync(IReadOnlyList<CatchUpWrite> writes)
    {
        run.Network.OnCopierCall(link);
        bool[] results = [];
        await WriteAsync(() => results = [.. writes.Select(WriteLock)]);
        return results;
    }

    public Task RaiseCountersAsync(IReadOnlyList<CounterReading> counters) =>
        WriteAsync(() => counters.ToList().ForEach(each => CopyScript.RaiseCounter(_master[each.Name], each.Text)));

    public Task AdmitAsync() => WriteAsync(_master.Admit);

    private LockReading ReadLock(string name)
    {
        run.TrailOf(name)?.Add($"{link.Process} reads {name} on {_master}: {_master[name]}");
        return CopyScript.Read(_master[name]);
    }

    private bool WriteLock(CatchUpWrite write)
    {
        var keys = _master[write.Name];
        var before = keys with { };
        var isDone = CopyScript.Write(keys, write);
        run.Checker.OnCopied(write.Name, before, keys);
        run.TrailOf(write.Name)?.Add($"{link.Process} writes {write.Name} on {_master}: {isDone}; {keys}");
        return isDone;
    }

    private async IAsyncEnumerable<string[]> ScanAsync(Func<LockKeys, bool> exists)
    {
        foreach (var page in CatchUpSimulation.Keys.Concat(ForeignKeys.Names).Chunk(KeysPerPage))
        {
            yield return await CallAsync(() => Array.FindAll(page, name => exists(_master[name])));
        }
    }

    private Task<object> WriteAsync(Action write) => CallAsync<object>(() =>
    {
        if (!_master.TryClaim(link.Process))
        {
            return null;
        }

        write();
        return true;
    });

    /// <param name="script">Returns null if the master refuses the call.</param>
    private async Task<T> CallAsync<T>(Func<T?> script)
        where T : class =>
        await link.CallAsync(_runId, Timeout, script, failure: null)
        ?? throw new CatchUpException($"{_master} has refused a call or has not answered");
}
