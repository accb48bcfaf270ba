using System.ComponentModel;
using System.Runtime.InteropServices;
using LockActors.TestKit;

namespace LockActors.SiloBench.Faults;

/// <summary>Moves this program into a new network namespace that has only a loopback interface. The namespace has its
/// own firewall rules, and ends with its last process.</summary>
internal static class PrivateNetwork
{
    private const string Restarted = "LOCKACTORS_IN_PRIVATE_NETWORK";

    private static readonly string[] Programs = ["unshare", "ip", "nft", "setpriv"];

    public static bool IsEntered { get; private set; }

    /// <summary>Restarts this program with the same process id and arguments, because a running process cannot move all
    /// its threads. Call it before anything is started or printed.</summary>
    /// <returns>Null in the namespace, and otherwise why there is none.</returns>
    public static async Task<string?> TryEnterAsync()
    {
        if (Array.Find(Programs, static program => Executables.Find(program) is null) is { } missing)
        {
            return $"{missing} is not on PATH";
        }

        if (Environment.GetEnvironmentVariable(Restarted) is not null)
        {
            // The variable alone must not expose the host's rules. In a new namespace, no interface is up.
            if (await Command.RunAsync("ip", "-oneline", "link", "show", "up") != "")
            {
                return $"{Restarted} is set, but the network namespace is not new";
            }

            await Command.RunAsync("ip", "link", "set", "lo", "up");
            IsEntered = true;
            return null;
        }

        try
        {
            await PacketFilter.ProbeAsync();
        }
        catch (InvalidOperationException error)
        {
            return $"it needs root, network namespaces and nftables ({error.Message})";
        }

        var args = Environment.GetCommandLineArgs()[1..];
        _ = Execute("unshare", ["unshare", "--net", "env", $"{Restarted}=1", .. Deployment.Self, .. args, null]);
        throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    [DllImport("libc", EntryPoint = "execvp", SetLastError = true)]
    private static extern int Execute(string program, string?[] arguments);
}
