using System.CommandLine;
using System.CommandLine.Parsing;

namespace LockActors.Cli.Commands;

/// <summary>Options and arguments that several commands share.</summary>
internal sealed class CommonOptions
{
    private const string LeaseVariable = "LOCK_LEASE";
    private const string KeyVariable = "LOCK_KEY";
    private const string ScopeVariable = "LOCK_SCOPE";

    /// <summary>The highest limit that a server can be configured with (LockLimits). Most servers reject
    /// less.</summary>
    public static readonly TimeSpan LongestOfAServer = TimeSpan.FromHours(24);

    public CommonOptions(Session session)
    {
        Session = session;
        Backend = new BackendOptions(session);
        KeyFile = new("--key-file")
        {
            Description = $"A file with the API key (default: {Session.KeyVariable}).",
            HelpName = "FILE",
            Recursive = true,
            Validators = { CheckKeyFile },
        };
    }

    public Session Session { get; }

    public BackendOptions Backend { get; }

    public Option<string?> KeyFile { get; }

    public Option<bool> Json { get; } = new("--json")
    {
        Description = "Write JSON, one object per line.",
        Recursive = true,
    };

    public static Argument<LockKey> Key() => new("KEY")
    {
        Description = "The lock, 1 to 512 characters.",
        CustomParser = static result => ReadKey(result, result.Tokens[0].Value),
    };

    /// <summary>The option for additional locks.</summary>
    public static Option<LockKey[]> And() => new("--and")
    {
        Description = "An additional lock to hold; may be repeated. All are acquired, or none. LOCK_TOKENS lists the "
            + "fencing tokens of KEY and of these locks, in order.",
        HelpName = "KEY",
        DefaultValueFactory = static _ => [],
        CustomParser = static result => [.. result.Tokens.Select(word => ReadKey(result, word.Value, "--and: "))],
    };

    public static Option<HolderName> Holder() => new("--holder", "--owner")
    {
        Description = "The holder's display name (default: lockctl@HOST/PID and four letters).",
        HelpName = "NAME",
        DefaultValueFactory = static _ => HolderName.OfProcess("lockctl"),
        CustomParser = static result =>
        {
            if (!HolderName.TryParse(result.Tokens[0].Value, out var holder, out var error))
            {
                result.AddError(error.TrimEnd('.'));
            }

            return holder;
        },
    };

    public Option<ReentrancyScope> Scope() => new("--scope")
    {
        Description = $"A secret UUID; commands with the same one hold the lock together (default: {ScopeVariable}, "
            + "or none). Other users of this machine can read it here, but not in the environment.",
        HelpName = "UUID",
        DefaultValueFactory = result => Session.Variable(ScopeVariable) is { Length: > 0 } text
            ? ReadScope(result, text)
            : default,
        CustomParser = static result => ReadScope(result, result.Tokens[0].Value),
    };

    public Option<LeaseId> Lease() => new("--lease")
    {
        Description = $"The lease that acquire printed (default: {LeaseVariable}).",
        HelpName = "ID",
        DefaultValueFactory = result => ReadLease(
            result, Session.Variable(LeaseVariable) is { Length: > 0 } text ? text : null),
        CustomParser = static result => ReadLease(result, result.Tokens[0].Value),
    };

    /// <summary>Returns the lease that a command applies to.</summary>
    /// <exception cref="UsageException">The lease comes from the environment, and belongs to another lock.</exception>
    public LeaseId LeaseOf(ParseResult parsed, Option<LeaseId> option, LockKey key)
    {
        if (parsed.GetResult(option) is null or { Implicit: true }
            && Session.Variable(KeyVariable) is { Length: > 0 } other
            && other != key.Value)
        {
            throw new UsageException(
                $"{LeaseVariable} is the lease of '{other}'; give the lease of '{key}' with --lease");
        }

        return parsed.GetValue(option);
    }

    /// <summary>The option that filters locks by key prefix.</summary>
    public static Option<string> Prefix() => new("--prefix")
    {
        Description = "Only keys that begin with this text (default: all).",
        HelpName = "TEXT",
        DefaultValueFactory = static _ => "",
        Validators =
        {
            static result => Check(result, new LockQuery { Prefix = result.GetValueOrDefault<string>() ?? "" }),
        },
    };

    /// <summary>Validates a query, and reports a violation under the name of the option.</summary>
    public static void Check(OptionResult result, LockQuery query)
    {
        if (query.Check() is { } violation)
        {
            result.AddError($"--{violation.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Reads the name of an enum member, in any case; null after adding an error.</summary>
    /// <param name="rule">What the option takes, as the beginning of the error.</param>
    public static T? ReadChoice<T>(ArgumentResult result, string rule)
        where T : struct, Enum
    {
        var text = result.Tokens[0].Value;
        if (EnumSettingNames.Parse(typeof(T), text) is T choice)
        {
            return choice;
        }

        result.AddError($"{rule}, not '{text}'");
        return null;
    }

    /// <summary>Creates an option that takes a duration up to a limit.</summary>
    public static Option<TimeSpan> Duration(
        string name, string description, TimeSpan value, TimeSpan limit, string? shown = null) =>
        new(name)
        {
            Description = $"{description} (default: {shown ?? DurationText.Write(value)}).",
            HelpName = "TIME",
            DefaultValueFactory = _ => value,
            CustomParser = result => ReadDuration(result, name, limit),
        };

    public static Option<TimeSpan> Ttl() => Duration(
        "--ttl", "How long the lock outlives a crashed holder", LockRequest.DefaultTtl, LongestOfAServer);

    /// <summary>Whether the command line has an option, which otherwise has its default.</summary>
    public static bool IsGiven(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

    public static Option<TimeSpan> Wait() => Duration(
        "--wait",
        "How long to wait for the lock; 0 does not wait. If set, an unreachable server or store is retried too",
        TimeSpan.FromHours(1),
        LongestOfAServer);

    public static Option<TimeSpan> AtLeast() => Duration(
        "--at-least",
        "The minimum time to hold the lock, so that a short command runs only once on machines with skewed clocks; "
        + "lockctl returns only after this time",
        TimeSpan.Zero,
        LongestOfAServer,
        shown: "0");

    private static LockKey ReadKey(ArgumentResult result, string text, string option = "")
    {
        if (!LockKey.TryParse(text, out var key, out var error))
        {
            result.AddError(option + error.TrimEnd('.'));
        }

        return key;
    }

    private static TimeSpan ReadDuration(ArgumentResult result, string name, TimeSpan limit)
    {
        var text = result.Tokens[0].Value;
        if (!DurationText.TryParse(text, out var duration))
        {
            result.AddError($"{name} takes a time such as 5 (seconds), 500ms, 5s, 2m or 1h, not '{text}'");
        }
        else if (duration > limit)
        {
            result.AddError($"{name} takes a time of at most {DurationText.Write(limit)}, not '{text}'");
        }

        return duration;
    }

    private void CheckKeyFile(OptionResult result)
    {
        if (result.GetValueOrDefault<string?>() is { } file && Session.ReadKey(file) is { } error)
        {
            result.AddError(error);
        }
    }

    private static ReentrancyScope ReadScope(ArgumentResult result, string text)
    {
        if (!ReentrancyScope.TryParse(text, out var scope))
        {
            result.AddError($"--scope and {ScopeVariable} take a UUID other than all zero, as uuidgen writes it");
        }

        return scope;
    }

    private static LeaseId ReadLease(ArgumentResult result, string? text)
    {
        if (!LeaseId.TryParse(text, out var lease))
        {
            result.AddError(text is null
                ? $"--lease ID or {LeaseVariable} must name the lease"
                : "--lease takes the 32 hexadecimal digits that acquire printed");
        }

        return lease;
    }
}
