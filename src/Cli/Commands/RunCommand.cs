using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using LockActors.Cli.Backends;
using LockActors.Cli.Processes;
using LockActors.Client;

namespace LockActors.Cli.Commands;

/// <summary>lockctl run: runs a command while a lock is held, or several.</summary>
internal static class RunCommand
{
    public static Command Create(CommonOptions common)
    {
        var key = CommonOptions.Key();
        var words = new Argument<string[]>("COMMAND")
        {
            Description = "The command and its arguments, preferably after '--'.",
            Arity = ArgumentArity.OneOrMore,
        };
        var and = CommonOptions.And();
        var ttl = CommonOptions.Ttl();
        var wait = CommonOptions.Wait();
        var holder = CommonOptions.Holder();
        var scope = common.Scope();
        var mode = new ModeOptions();
        var atLeast = CommonOptions.AtLeast();
        var grace = CommonOptions.Duration(
            "--grace",
            "How long the command and its child processes may run after SIGTERM or a lost lock; on Windows, after "
            + "Ctrl-C",
            TimeSpan.FromSeconds(5),
            TimeSpan.FromDays(30));
        var command = new Command(
            "run",
            "Runs a command while the lock is held, with LOCK_KEY and LOCK_TOKEN in its environment. "
            + "Signals are forwarded to the command and its child processes; the lock is released when they exit. "
            + "If the command exits on its own, the lock is released at once; its background processes keep running. "
            + "Exit codes: the command's own; 75 not acquired in time, 74 lock lost, 69 no server or store, 64 usage, "
            + "126 and 127 no such command.")
        {
            key, words, and, ttl, wait, holder, scope, atLeast, grace,
        };
        mode.AddTo(command);
        command.SetAction((parsed, cancelled) =>
        {
            var (kind, limit, permits) = mode.Read(parsed);
            if (!parsed.GetValue(scope).IsNone && common.Backend.NamesStore(parsed))
            {
                throw new UsageException(
                    "--scope and LOCK_SCOPE need a lock server: with a store, a scope is limited to one process");
            }

            return RunAsync(
                common.Session,
                () => common.Backend.Open(parsed, parsed.GetValue(wait)),
                ReadKeys(parsed, key, and),
                [.. parsed.GetValue(words)!.Select(ArgumentParser.Unmask)],
                new AcquireOptions
                {
                    GivenTtl = CommonOptions.IsGiven(parsed, ttl) ? parsed.GetValue(ttl) : null,
                    Wait = parsed.GetValue(wait),
                    Holder = parsed.GetValue(holder),
                    ReentrancyScope = parsed.GetValue(scope),
                    Mode = kind,
                    Limit = limit,
                    AllowMixedLimits = mode.AllowsMixedLimits(parsed),
                    Permits = permits,
                    MinHold = parsed.GetValue(atLeast),
                },
                CommonOptions.IsGiven(parsed, wait),
                parsed.GetValue(grace));
        });
        return command;
    }

    /// <summary>Returns the distinct lock keys of a command line, in order.</summary>
    private static LockKey[] ReadKeys(ParseResult parsed, Argument<LockKey> first, Option<LockKey[]> and)
    {
        const int Most = LockSetExtensions.MaxKeys;
        LockKey[] keys = [.. parsed.GetValue(and)!.Prepend(parsed.GetValue(first)).Distinct()];
        return keys.Length <= Most
            ? keys
            : throw new UsageException($"KEY and --and name {keys.Length} different locks; a run takes at most {Most}");
    }

    private static async Task<int> RunAsync(
        Session session,
        Func<ILockBackend> open,
        LockKey[] keys,
        string[] words,
        AcquireOptions options,
        bool isWaitAsked,
        TimeSpan grace)
    {
        // Check the command now, rather than after waiting for the locks.
        if (!TryFind(session, words[0], out var path, out var code))
        {
            return code;
        }

        var signals = session.Signals;
        var backend = open();
        await using var disposal = backend.ConfigureAwait(false);
        var locks = new TrackingLockService(backend.Service);
        using var client = new LockClient(locks, time: session.Time, log: session.Log<LockClient>());
        LockSet held;
        try
        {
            var wait = await backend.ConnectAsync(options.Wait, isWaitAsked, signals.Ended).ConfigureAwait(false);
            using var progress = WaitProgress.Begin(session, backend, () => locks.Asked, options.Holder, wait);
            held = await client.AcquireAllAsync(keys, options with { Wait = wait }, signals.Ended)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (signals.Ended.IsCancellationRequested)
        {
            return ExitCodes.Signal + signals.Last;
        }
        catch (LockRejectedException error) when (error.Violation.Field == "minHold")
        {
            throw new UsageException(
                error.Violation.Message.Replace(nameof(options.MinHold), "--at-least", StringComparison.Ordinal));
        }
        finally
        {
            await locks.FinishReleasesAsync(session.Time).ConfigureAwait(false);
        }

        LockKey? lost = null;
        TimeSpan left;
        await using (held.ConfigureAwait(false))
        {
            var since = session.Time.GetTimestamp();
            code = await RunHoldingAsync(session, held, VariablesOf(keys, held), path, words, grace)
                .ConfigureAwait(false);
            left = options.MinHold - session.Time.GetElapsedTime(since);
            if (left > TimeSpan.Zero && held.IsHeld && !signals.AskedToEnd)
            {
                lost = await HoldForMinimumAsync(session, held, left).ConfigureAwait(false);
            }
        }

        if (code != ExitCodes.Lost && (left > TimeSpan.Zero ? lost : locks.Lost) is { } key)
        {
            session.Say($"lock '{key}' was lost while the command ran; the command ended with {code}");
            return ExitCodes.Lost;
        }

        return code;
    }

    /// <summary>Finds the command. Prints the reason and returns false if it cannot be run.</summary>
    private static bool TryFind(Session session, string word, [NotNullWhen(true)] out string? path, out int code)
    {
        if (!ExecutableFinder.TryFind(word, out path, out code))
        {
            session.Say($"{word}: {ExecutableFinder.Explain(word, code)}");
            return false;
        }

        if (ScriptShebang.ProblemOf(path) is { } problem)
        {
            code = ExitCodes.CannotExecute;
            session.Say($"{word}: {problem}");
            return false;
        }

        return true;
    }

    /// <summary>Holds the locks for the rest of <c>--at-least</c> after a short command. If lockctl let them expire
    /// instead, a server without the route <c>let-expire</c> would count them as lost.</summary>
    /// <returns>A lock that was lost while the command ran. A renewal checks that now, because the release comes too
    /// late.</returns>
    private static async Task<LockKey?> HoldForMinimumAsync(Session session, LockSet held, TimeSpan left)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(held.LostToken, session.Signals.Ended);
        var delay = Task.Delay(left, session.Time, end.Token);
        await Task.WhenAll(held.Handles.Select(one => one.RenewAsync(session.Signals.Ended).AsTask()))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var lost = held.Handles.FirstOrDefault(static one => !one.IsHeld)?.Key;
        await delay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return lost;
    }

    /// <summary>Returns the environment variables that describe the locks to the command.</summary>
    private static Dictionary<string, string> VariablesOf(LockKey[] keys, LockSet held) => new()
    {
        ["LOCK_KEY"] = keys[0].Value,
        ["LOCK_TOKEN"] = held[keys[0]].Token.ToString(),
        ["LOCK_TOKENS"] = string.Join(' ', keys.Select(key => held[key].Token)),

        // An inherited LOCK_LEASE from lockctl acquire belongs to another lock.
        ["LOCK_LEASE"] = "",
    };

    private static async Task<int> RunHoldingAsync(
        Session session,
        LockSet held,
        Dictionary<string, string> variables,
        string path,
        string[] words,
        TimeSpan grace)
    {
        var signals = session.Signals;
        using var child = signals.Start(() => CommandProcess.Start(path, words, variables, session.Say));
        if (child is null)
        {
            await Task.WhenAll(held.Handles.Select(static one => ((LockHandle)one).ReleaseUnusedAsync().AsTask()))
                .ConfigureAwait(false);
            return ExitCodes.CannotExecute;
        }

        var lost = held.LostToken;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(lost, signals.Terminated);
        try
        {
            await child.Ended.WaitAsync(stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested)
        {
            session.Say($"lock '{FindLost(held)}' is lost: stopping the command");
            await child.StopAsync(grace).ConfigureAwait(false);
            return ExitCodes.Lost;
        }
        catch (OperationCanceledException)
        {
            // The command was asked to exit; the lock is held until its process tree has ended.
        }

        if (child.IsWholeTree && (signals.AskedToEnd || child.EndedBySignal))
        {
            await child.StopAsync(grace).ConfigureAwait(false);
        }

        var code = await child.Ended.ConfigureAwait(false);
        signals.StopForwarding();
        return FindLost(held) is null ? code : ExitCodes.Lost;
    }

    private static LockKey? FindLost(LockSet held) =>
        held.Handles.FirstOrDefault(static one => one.LostToken.IsCancellationRequested)?.Key;
}
