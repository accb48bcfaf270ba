using System.Globalization;
using LockActors.TestKit;

namespace LockActors.Upgrade.Faults;

/// <summary>Injects one fault into a new cluster under a steady load.</summary>
internal sealed class FaultRun(string fault, Deployment deployment, PacketFilter? filter)
{
    private const int StandbysInUse = 7001;
    private const int RenewalFailed = 3002;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    /// <summary>Every lock has been renewed by then.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);

    /// <param name="duration">How long the load runs after the fault.</param>
    public async Task<FaultResult> RunAsync(RunningCluster cluster, TimeSpan duration)
    {
        deployment.Note("The servers are ready.");
        await cluster.Caller.HearAsync("held");
        deployment.Note("The locks are held.");
        await RealTime.WaitAsync(WarmUp);
        var victims = await cluster.ChooseVictimsAsync();
        var switchesInSetUp = deployment.CountEvents(StandbysInUse);
        deployment.Note($"Fault of server {victims[0].Number}: {fault}.");
        await InjectAsync(victims);
        await RealTime.WaitAsync(duration);
        cluster.Caller.Tell("end");
        var numbers = Array.ConvertAll(
            (await cluster.Caller.HearAsync("result:")).Split(' '),
            static text => int.Parse(text, CultureInfo.InvariantCulture));
        deployment.Note($"The load has ended. {(filter is null ? "" : await filter.DescribeAsync())}");
        return new(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4])
        {
            Switches = deployment.CountEvents(StandbysInUse),
            SwitchesInSetUp = switchesInSetUp,
            RenewalWarnings = deployment.CountEvents(RenewalFailed),
        };
    }

    private async Task InjectAsync(Member[] victims)
    {
        var first = victims[0].Child;
        switch (fault)
        {
            case FaultNames.Stop:
                first.Process.Terminate();
                break;
            case FaultNames.Pause:
                await first.Process.FreezeAsync();
                await RealTime.WaitAsync(Pause);
                await first.Process.ThawAsync();
                break;
            case FaultNames.Hang or FaultNames.HangBesideCallers:
                await first.Process.FreezeAsync();
                break;
            case FaultNames.Drop:
                await filter!.DropAsync(victims[0]);
                break;
            case FaultNames.Kill:
                await first.KillAsync();
                break;
            case FaultNames.KillTwo:
                await Task.WhenAll(first.KillAsync(), victims[1].Child.KillAsync());
                break;
        }
    }
}
