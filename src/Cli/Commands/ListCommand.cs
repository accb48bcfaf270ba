using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using LockActors.Cli.Backends;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl ls: the locks in use.</summary>
internal static class ListCommand
{
    /// <summary>The maximum that the server accepts: int.MaxValue milliseconds, rounded down.</summary>
    private static readonly TimeSpan LongestHeld = TimeSpan.FromDays(24);

    /// <summary>Scripts read columns by position, so add new ones at the end.</summary>
    private static readonly string[] Columns =
        ["KEY", "STATE", "HOLDER", "TOKEN", "LEFT", "WAITING", "HELD FOR", "LONGEST WAIT", "MODE"];

    private static IEnumerable<string> States => Enum.GetValues<LockState>().Select(WireEnumNames.Of);

    public static Command Create(CommonOptions common)
    {
        var prefix = CommonOptions.Prefix();
        var state = new Option<LockState?>("--state")
        {
            Description = $"Only locks in this state: {string.Join(", ", States)} (default: all).",
            HelpName = "STATE",
            CustomParser = ReadState,
        };
        var owner = new Option<string>("--owner", "--holder")
        {
            Description = "Only locks with this text in their holder's name, ignoring case (default: all).",
            HelpName = "TEXT",
            DefaultValueFactory = static _ => "",
            Validators =
            {
                static result => CommonOptions.Check(
                    result, new LockQuery { Holder = result.GetValueOrDefault<string>() ?? "" }),
            },
        };
        var held = CommonOptions.Duration(
            "--held-longer-than", "Only locks that have been held for at least this long", default, LongestHeld, "all");
        var sort = new Option<LockSortOrder?>("--sort")
        {
            Description = "The order: held (longest held first), wait (longest waited for first) or waiters (most "
                + "waiters first) (default: by key).",
            HelpName = "ORDER",
            CustomParser = static result =>
                CommonOptions.ReadChoice<LockSortOrder>(result, "--sort takes held, wait or waiters"),
        };
        var all = new Option<bool>("--all")
        {
            Description = "Also the locks that other processes hold in the server's Redis or lease file. With --store "
                + "they are always listed.",
        };
        var command = new Command("ls", "Lists the locks in use.") { prefix, state, owner, held, sort, all };
        command.SetAction((parsed, cancelled) => RunAsync(
            common.Session,
            common.Backend.Open(parsed),
            parsed.GetValue(common.Json),
            new LockQuery
            {
                Prefix = parsed.GetValue(prefix)!,
                State = parsed.GetValue(state),
                Holder = parsed.GetValue(owner)!,
                HeldLongerThan = parsed.GetValue(held),
                Limit = LockQuery.MaxLimit,
                IncludeStore = parsed.GetValue(all),
            },
            parsed.GetValue(sort)));
        return command;
    }

    private static LockState? ReadState(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        var found = Enum.GetValues<LockState>()
            .Where(state => string.Equals(WireEnumNames.Of(state), text, StringComparison.OrdinalIgnoreCase))
            .ToArray();
        if (found.Length == 0)
        {
            result.AddError($"--state takes one of {string.Join(", ", States)}, not '{text}'");
            return null;
        }

        return found[0];
    }

    private static async Task<int> RunAsync(
        Session session, ILockBackend backend, bool json, LockQuery query, LockSortOrder? order)
    {
        await using var disposal = backend.ConfigureAwait(false);
        var locks = new List<LockSnapshot>();
        string? storeProblem = null;
        for (var isFirst = true; ; isFirst = false)
        {
            var page = await backend.ListAsync(query).ConfigureAwait(false);
            storeProblem ??= page.StoreProblem;
            if (isFirst && page.StoreScanAge is { } age)
            {
                session.Say($"locks that other processes took in the last {DurationText.Show(age)} may be missing");
            }

            if (page is { Next: null, UnlistedKeys: > 0 })
            {
                session.Say("third-party keys that are not listed, because their names are not valid lock keys: "
                    + page.UnlistedKeys.ToString(CultureInfo.InvariantCulture));
            }

            if (json && order is null)
            {
                Write(session, page.Locks);
            }
            else
            {
                locks.AddRange(page.Locks);
            }

            foreach (var member in page.Unreachable)
            {
                session.Say($"{member} did not answer; its locks are not listed unless a standby has loaded them");
            }

            if (page.Next is null)
            {
                break;
            }

            query = query with { After = page.Next };
        }

        var sorted = Sort(locks, order);
        if (json)
        {
            Write(session, sorted);
        }
        else if (storeProblem is null || locks.Count > 0)
        {
            // In a store, every lock is held by another process.
            var marksOthers = backend is ServerBackend && query.IncludeStore;
            session.Output.WriteLine(Output.Table(sorted.Select(found => RowOf(found, marksOthers)).Prepend(Columns)));
        }

        if (storeProblem is null)
        {
            return ExitCodes.Ok;
        }

        session.Say($"the list is incomplete: {storeProblem}");
        return ExitCodes.NoServer;
    }

    private static void Write(Session session, IEnumerable<LockSnapshot> locks)
    {
        foreach (var found in locks)
        {
            Output.Write(session.Output, json: true, LockItem.Of(found), WireJson.Default.LockItem, "");
        }
    }

    /// <summary>Sorts locks. Locks without a value for the sort order come last.</summary>
    private static IEnumerable<LockSnapshot> Sort(List<LockSnapshot> locks, LockSortOrder? order) => order switch
    {
        LockSortOrder.Held => locks.OrderByDescending(static found => found.Holder?.HeldFor),
        LockSortOrder.Wait => locks.OrderByDescending(static found => found.LongestWait),
        LockSortOrder.Waiters => locks.OrderByDescending(static found => found.WaiterCount),
        _ => locks,
    };

    private static string[] RowOf(LockSnapshot found, bool marksOthers) =>
    [
        DisplayText.Name(found.Key.Value),
        marksOthers && found.IsHeldElsewhere ? "heldElsewhere" : LockItem.Of(found).State,
        found.Holder is { } held ? DisplayText.Name(held.Name) + (held.Kept ? " kept" : "") + OthersOf(found) : "-",
        found.Holder?.Token.ToString() ?? "-",
        TimeLeftOf(found),
        found.WaiterCount.ToString(CultureInfo.InvariantCulture),
        found.Holder is { HeldFor: var time } ? DurationText.Show(time) : "-",
        found.LongestWait is { } wait ? DurationText.Show(wait) : "-",
        found.Holder is { Mode: var mode } ? WireEnumNames.Of(mode) : "-",
    ];

    private static string TimeLeftOf(LockSnapshot found) => found switch
    {
        { Holder: { } holder } => DurationText.Show(holder.TimeLeft()),
        { HeldOutsideFor: { } left } => HolderText.ShowOutside(left),
        _ => "-",
    };

    /// <summary>Formats the number of additional holders of a shared lock.</summary>
    private static string OthersOf(LockSnapshot found) =>
        found.HolderCount > 1 ? string.Create(CultureInfo.InvariantCulture, $" +{found.HolderCount - 1}") : "";
}
