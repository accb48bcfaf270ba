using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>Writes a lease to a voter that has missed or refused it. It stands for the writes of <c>LockRepair</c>.
/// </summary>
/// <param name="won">The grant or the renewal that a majority has run without the target.</param>
internal sealed class LeaseRepair(CatchUpSimulation run, MasterLink[] links, MasterLink target, Command won)
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public async Task RunAsync()
    {
        await Task.Delay(Delay, target.Process);
        var runId = target.RunId;
        if (await ReadAsync(target) is not { } seen)
        {
            return;
        }

        var majority = RedlockQuorum.MajorityOf(links.Length);
        var votes = (await Task.WhenAll(links.Where(link => link != target).Select(ReadAsync))).OfType<LockReading>()
            .Where(vote => vote.Value == won.Lease && vote.IsLease).ToList();
        if (votes.Count >= majority && votes.MaxBy(CounterOf) is { } latest && MayReplace(seen, latest))
        {
            var wanted = latest with
            {
                Left = votes.Select(static vote => vote.Left).OrderDescending().ElementAt(majority - 1),
                Journal = votes.Select(static vote => vote.Journal).MaxBy(static journal => journal?.Version),
            };
            await target.CallAsync(runId, Timeout, () => Write(seen, wanted), failure: false);
        }
    }

    private static long CounterOf(LockReading reading) => FenceRecord.TokenOf(reading.Fence).Value;

    private bool MayReplace(LockReading seen, LockReading latest) => seen switch
    {
        { IsLease: true } when CounterOf(seen) < won.Token => true,
        { IsFree: false } =>
            (seen.Value == won.Lease || seen.Value == won.Replaces) && CounterOf(seen) <= CounterOf(latest),
        _ when FenceRecord.IsBareCounter(seen.Fence) => CounterOf(seen) < won.Token,
        _ when FenceRecord.IsFullRecord(seen.Fence) => !FenceRecord.Describes(seen.Fence, won.Lease),
        _ => FenceRecord.FirstTokenOf(seen.Fence).Value != won.Token,
    };

    private async Task<LockReading?> ReadAsync(MasterLink link) => link.Status == VoterStatus.Voter
        ? await link.CallAsync<LockReading?>(link.RunId, Timeout, () => CopyScript.Read(link.Master[won.Key]), null)
        : null;

    private bool Write(LockReading seen, LockReading wanted)
    {
        var keys = target.Master[won.Key];
        var isDone = RepairScript.Write(keys, seen, wanted);
        run.TrailOf(won.Key)?.Add($"{target.Process} repairs {target.Master}: {isDone}; {keys}");
        if (isDone)
        {
            run.Checker.OnRepaired(won);
        }

        return isDone;
    }
}
