using System.CommandLine;
using System.CommandLine.Help;
using LockActors.Cli.Commands;

namespace LockActors.Cli;

/// <summary>The entry point of lockctl: defines its commands and maps errors to exit codes.</summary>
internal static class LockCtl
{
    /// <summary>All commands with their options.</summary>
    public static RootCommand CreateRoot(Session session)
    {
        var common = new CommonOptions(session);
        var root = new RootCommand("Distributed locks for the command line.")
        {
            RunCommand.Create(common),
            AcquireCommand.Create(common),
            RenewCommand.Create(common),
            ReleaseCommand.Create(common),
            ListCommand.Create(common),
            ShowCommand.Create(common),
            StatusCommand.Create(common),
            RevokeCommand.Create(common),
            WatchCommand.Create(common),
            ContentionCommand.Create(common),
            InitCommand.Create(common),
            WaitCommand.Create(common),
            BenchCommand.Create(common),
            KeyCommand.Create(common),
        };
        foreach (var option in common.Backend.All.Append(common.KeyFile).Append(common.Json))
        {
            root.Add(option);
        }

        root.Add(CompletionCommand.Create(root, session));
        root.Add(CompleteKeysCommand.Create(root, common));
        root.Add(HelpCommand.Create(root, session));
        root.Options.OfType<HelpOption>().Single().Action = new HelpPrinter();
        return root;
    }

    /// <summary>Runs a command line, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] args, Session session)
    {
        var parsed = ArgumentParser.Parse(CreateRoot(session), args.Length == 0 ? ["help"] : args);
        if (UsageHints.Explain(parsed).ToArray() is [_, ..] errors)
        {
            foreach (var error in errors)
            {
                session.Say(error);
            }

            session.Say("See 'lockctl help' or 'lockctl help COMMAND'.");
            return ExitCodes.Usage;
        }

        if (session.KeyProblem is { } problem)
        {
            session.Say($"{Session.KeyVariable} {problem}");
            return ExitCodes.Usage;
        }

        try
        {
            return await parsed.InvokeAsync(session.Configure()).ConfigureAwait(false);
        }
        catch (LockException error)
        {
            session.Say(await ServerAddressDiagnoser.ExplainAsync(session, error).ConfigureAwait(false));
            return CodeOf(error);
        }
        catch (UsageException error)
        {
            session.Say(error.Message);
            return ExitCodes.Usage;
        }
        catch (IOException error)
        {
            session.Say($"the output cannot be written: {error.Message}");
            return ExitCodes.CannotWrite;
        }
        catch (Exception error) when (session.Opened is not null && error is not OutOfMemoryException)
        {
            return Refuse(session, error);
        }
    }

    /// <summary>Reports an unreadable response. A server may send anything.</summary>
    private static int Refuse(Session session, Exception error)
    {
        session.Say($"{session.Opened} returned an answer that cannot be read ({error.GetType().Name})");
        return ExitCodes.NoServer;
    }

    private static int CodeOf(LockException error) => error switch
    {
        LockRejectedException { Violation.Field: "apiKey" } => ExitCodes.NoServer,
        LockRejectedException => ExitCodes.Usage,
        LockTimeoutException => ExitCodes.NotAcquired,
        LockLostException => ExitCodes.Lost,
        _ => ExitCodes.NoServer,
    };
}
