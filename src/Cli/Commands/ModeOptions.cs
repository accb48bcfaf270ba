using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace LockActors.Cli.Commands;

/// <summary>The options that select a command's lock mode: shared, or a semaphore.</summary>
internal sealed class ModeOptions
{
    private readonly Option<bool> _shared = new("--shared")
    {
        Description = "Hold the lock together with other --shared commands. Without it, wait until they have ended.",
    };

    private readonly Option<int> _limit = Number(
        "--limit",
        "Make the lock a semaphore with this many permits; commands that use it name the same number (default: none).");

    private readonly Option<int> _permits = Number(
        "--permits", "How many permits of --limit to take (default: 1).");

    private readonly Option<bool> _allowMixedLimits = new("--allow-mixed-limits")
    {
        Description = "Share the semaphore with commands that name another --limit, as while that number changes.",
    };

    /// <summary>Adds these options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Add(_shared);
        command.Add(_limit);
        command.Add(_permits);
        command.Add(_allowMixedLimits);
        command.Validators.Add(Check);
    }

    /// <summary>Reads the mode, limit and permits from the command line.</summary>
    public (LockMode Mode, int Limit, int Permits) Read(ParseResult parsed)
    {
        var limit = parsed.GetValue(_limit);
        var mode = limit switch
        {
            > 0 => LockMode.Semaphore,
            _ when parsed.GetValue(_shared) => LockMode.Shared,
            _ => LockMode.Exclusive,
        };
        return (mode, limit, Math.Max(1, parsed.GetValue(_permits)));
    }

    public bool AllowsMixedLimits(ParseResult parsed) => parsed.GetValue(_allowMixedLimits);

    private void Check(CommandResult result)
    {
        var hasLimit = result.GetResult(_limit) is not null;
        if (result.GetResult(_permits) is not null && !hasLimit)
        {
            result.AddError("--permits needs --limit, the number of all permits");
        }

        if (result.GetValue(_allowMixedLimits) && !hasLimit)
        {
            result.AddError("--allow-mixed-limits needs --limit, the number of all permits");
        }

        if (hasLimit && result.GetValue(_shared))
        {
            result.AddError("--limit and --shared cannot be combined");
        }
    }

    private static Option<int> Number(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "N",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number < 1)
            {
                result.AddError($"{name} takes a whole number of at least 1, not '{text}'");
            }

            return number;
        },
    };
}
