using System.CommandLine;
using System.Globalization;
using LockActors.Cli.Backends;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl show: one lock with its holder and its waiters.</summary>
internal static class ShowCommand
{
    public static Command Create(CommonOptions common)
    {
        var key = CommonOptions.Key();
        var command = new Command("show", "Shows one lock with its holder and its waiters.") { key };
        command.SetAction((parsed, cancelled) => RunAsync(
            common.Session, common.Backend.Open(parsed), parsed.GetValue(common.Json), parsed.GetValue(key)));
        return command;
    }

    private static async Task<int> RunAsync(Session session, ILockBackend backend, bool json, LockKey key)
    {
        await using var disposal = backend.ConfigureAwait(false);
        var found = await backend.GetAsync(key).ConfigureAwait(false);
        Output.Write(session.Output, json, LockItem.Of(found), WireJson.Default.LockItem, Describe(found));
        return ExitCodes.Ok;
    }

    /// <summary>Formats a lock with its holders and waiters.</summary>
    public static string Describe(LockSnapshot found)
    {
        var rows = new List<string[]>
        {
            new[] { "key", DisplayText.Name(found.Key.Value) },
            new[] { "state", LockItem.Of(found).State },
        };
        if (found.State == LockState.HeldOverlong)
        {
            rows.Add(["", "its key in Redis lasts longer than any lease; lockctl revoke removes it"]);
        }

        if (found.HeldOutsideFor is { } outside)
        {
            rows.Add(["", "a client outside this service holds its key"]);
            rows.Add(["time left", HolderText.ShowOutside(outside)]);
        }

        if (found.Holder is { } holder)
        {
            rows.Add(
                ["holder", DisplayText.Name(holder.Name) + (holder.Kept ? ", kept until others want the lock" : "")]);
            rows.AddRange(
                holder.ApiKeyName is { } apiKey ? new[] { new[] { "API key", DisplayText.Name(apiKey) } } : []);
            if (WireEnumNames.UnlessExclusive(holder.Mode) is { } mode)
            {
                rows.Add(["mode", mode]);
            }

            if (holder.WaitsFor.Count > 0)
            {
                rows.Add(["waits for", NamesOf(holder.WaitsFor)]);
            }

            if (holder.Silo is { } silo)
            {
                rows.Add(["on silo", silo]);
            }

            if (holder.TraceId is { } trace)
            {
                rows.Add(["trace", trace]);
            }

            rows.Add(["token", holder.Token.ToString()]);
            rows.Add(["held for", DurationText.Show(holder.HeldFor)]);
            var ofTtl = found.IsHeldElsewhere ? "" : $" of {DurationText.Show(holder.Ttl)}";
            rows.Add(["time left", DurationText.Show(holder.TimeLeft()) + ofTtl]);
            if (found.HolderCount > 1)
            {
                rows.Add(["shared by", string.Create(CultureInfo.InvariantCulture, $"{found.HolderCount} holders")]);
                rows.AddRange(found.Holders.Skip(1).Select(static other => new[]
                {
                    "",
                    DisplayText.Name(other.Name) + ModeText.SuffixOf(other.Mode, other.Permits)
                        + $", since {DurationText.Show(other.HeldFor)}"
                        + (other.WaitsFor.Count > 0 ? $", waits for {NamesOf(other.WaitsFor)}" : ""),
                }));
            }

            if (holder.HoldCount > 1)
            {
                rows.Add(["holds", holder.HoldCount.ToString(CultureInfo.InvariantCulture)]);
            }
        }

        if (found.Member is { } member)
        {
            rows.Add(["kept by", member]);
        }

        AddWaiters(rows, found);
        return Output.Table(rows);
    }

    private static void AddWaiters(List<string[]> rows, LockSnapshot found)
    {
        rows.Add(["waiting", found.WaiterCount.ToString(CultureInfo.InvariantCulture)]);
        foreach (var waiter in found.Waiters)
        {
            var name = DisplayText.Name(waiter.Name) + ModeText.SuffixOf(waiter.Mode, waiter.Permits);
            rows.Add([$"  {waiter.Position}.", $"{name}, since {DurationText.Show(waiter.WaitedFor)}"]);
        }

        foreach (var backlog in found.Backlogs)
        {
            var (process, since) = (DisplayText.Name(backlog.Process), DurationText.Show(backlog.LongestWait));
            rows.Add(["", $"{backlog.Count} inside {process}, since {since}"]);
        }

        if (found.WaitingOnSilos - found.Backlogs.Sum(static backlog => backlog.Count) is > 0 and var unnamed)
        {
            rows.Add(["", $"and {unnamed} more on their silos"]);
        }

        if (found is { WaitingProcesses: > 0, LongestWait: { } longest })
        {
            rows.Add(["", $"the store counts each process once; the longest wait is {DurationText.Show(longest)}"]);
        }
    }

    private static string NamesOf(IReadOnlyList<LockKey> keys) =>
        string.Join(", ", keys.Select(static key => DisplayText.Name(key.Value)));
}
