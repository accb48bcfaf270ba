using System.Globalization;
using LockActors.TestKit;

namespace LockActors.SiloBench.Faults;

/// <summary>Injects one fault into a new cluster under a steady load.</summary>
internal sealed class FaultRun(string fault, Deployment deployment, PacketFilter? filter)
{
    private const int StandbysInUse = 7001;
    private const int GatewayAvoided = 7004;
    private const int RenewalFailed = 3002;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan ShortPause = TimeSpan.FromSeconds(3);

    /// <summary>Orleans has declared a silo that hangs dead by then.</summary>
    private static readonly TimeSpan UntilDead = TimeSpan.FromSeconds(90);

    /// <summary>Every lock has been renewed by then, and the caller's cold start is over.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    /// <param name="duration">How long the load runs after the fault.</param>
    public async Task<FaultResult> RunAsync(RunningCluster cluster, TimeSpan duration)
    {
        deployment.Note("The servers are ready.");
        await cluster.Caller.HearAsync("held");
        deployment.Note("The locks are held.");
        await RealTime.WaitAsync(WarmUp);
        var victims = await cluster.ChooseVictimsAsync();
        var switchesInSetUp = CountSwitches();
        deployment.Note($"Fault of server {victims[0].Number}: {fault}.");
        await InjectAsync(cluster, victims);
        await RealTime.WaitAsync(duration);
        cluster.Caller.Tell("end");
        var numbers = Array.ConvertAll(
            (await cluster.Caller.HearAsync("result:")).Split(' '),
            static text => int.Parse(text, CultureInfo.InvariantCulture));
        deployment.Note($"The load has ended. {(filter is null ? "" : await filter.DescribeAsync())}");
        return new(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4])
        {
            Switches = CountSwitches(),
            SwitchesInSetUp = switchesInSetUp,
            RenewalWarnings = deployment.CountEvents(RenewalFailed),
        };
    }

    private static async Task PauseAsync(ChildProcess member, TimeSpan pause)
    {
        await member.Process.FreezeAsync();
        await RealTime.WaitAsync(pause);
        await member.Process.ThawAsync();
    }

    /// <summary>Starts a new member before it stops each old one.</summary>
    private static async Task DeployAsync(RunningCluster cluster)
    {
        foreach (var old in cluster.Members)
        {
            await cluster.StartMember!(Member.PerCluster + old.Number).Child.HearAsync("ready");
            old.Child.Process.Terminate();
            await old.Child.Process.WaitForExitAsync();
        }
    }

    private int CountSwitches() => deployment.CountEvents(StandbysInUse) + deployment.CountEvents(GatewayAvoided);

    /// <summary>Starts an endless loop for each core.</summary>
    private void KeepBusy()
    {
        for (var core = 0; core < Environment.ProcessorCount; core++)
        {
            deployment.Start("busy loop", ["sh", "-c", "while :; do :; done"]);
        }
    }

    private async Task InjectAsync(RunningCluster cluster, Member[] victims)
    {
        var first = victims[0].Child;
        switch (fault)
        {
            case FaultNames.Stop:
                first.Process.Terminate();
                break;
            case FaultNames.Pause:
                await PauseAsync(first, Pause);
                break;
            case FaultNames.Hang or FaultNames.HangBesideCallers or FaultNames.WebHangs or FaultNames.HangBesideWeb
                or FaultNames.HangBesideWebCallers or FaultNames.HangWithTenants:
                await first.Process.FreezeAsync();
                break;
            case FaultNames.HangAfterPauses:
                await PauseAsync(first, ShortPause);
                await RealTime.WaitAsync(ShortPause);
                await PauseAsync(first, ShortPause);
                await RealTime.WaitAsync(ShortPause);
                await first.Process.FreezeAsync();
                break;
            case FaultNames.ResumeDead:
                await PauseAsync(first, UntilDead);
                break;
            case FaultNames.CutClient:
                await filter!.DropGatewayAsync(victims[0]);
                break;
            case FaultNames.CutStore:
                await filter!.DropOutsideAsync(victims[0], victims);
                break;
            case FaultNames.BusyBurst:
                cluster.Caller.Tell($"{victims[0].Ports[0]}");
                await cluster.Caller.HearAsync("prepared");
                KeepBusy();
                var pause = PauseAsync(first, ShortPause);
                cluster.Caller.Tell("burst");
                await pause;
                break;
            case FaultNames.BusyDeployment:
                KeepBusy();
                await DeployAsync(cluster);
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
