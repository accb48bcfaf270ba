using System.CommandLine;
using System.Text.Json.Nodes;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl key new: generates an API key, without contacting a server.</summary>
internal static class KeyCommand
{
    public static Command Create(CommonOptions common) => new("key", "Creates API keys.") { CreateNew(common) };

    private static Command CreateNew(CommonOptions common)
    {
        var role = new Option<ApiRole>("--role")
        {
            Description = "The role: read, lock (also acquires and releases) or admin (also revokes). Default: lock.",
            HelpName = "ROLE",
            DefaultValueFactory = static _ => ApiRole.Lock,
            CustomParser = static result =>
                CommonOptions.ReadChoice<ApiRole>(result, "--role takes read, lock or admin") ?? default,
        };
        var prefix = new Option<string[]>("--prefix")
        {
            Description = "Only locks that begin with this text; may be given several times (default: all locks).",
            HelpName = "TEXT",
        };
        var name = new Option<string>("--name")
        {
            Description = "The name of the caller, for logs: 1 to 64 characters (default: key).",
            HelpName = "NAME",
            DefaultValueFactory = static _ => "key",
        };
        var command = new Command(
            "new",
            "Creates an API key. Prints the key, which is stored nowhere, and the line for the server's key file "
            + "(Auth:KeyFile), which holds the key's hash. A file with both lines is a --key-file of the server and of "
            + "lockctl: lockctl key new > FILE.")
        {
            role, prefix, name,
        };
        command.SetAction(parsed => New(
            common.Session,
            parsed.GetValue(common.Json),
            $"name={Uri.EscapeDataString(parsed.GetValue(name)!)}",
            parsed.GetValue(role),
            parsed.GetValue(prefix) ?? []));
        return command;
    }

    private static int New(Session session, bool json, string name, ApiRole role, IEnumerable<string> prefixes)
    {
        var placeholderHash = new string('0', 64);
        var words = string.Join(' ', prefixes.Select(static prefix => $"prefix={Uri.EscapeDataString(prefix)}"));
        if (!ApiKeyEntry.TryParse($"{name} sha256={placeholderHash} {words}", out var asked, out var error))
        {
            session.Say($"the key cannot be created: {error}");
            return ExitCodes.Usage;
        }

        var line = ApiKeyEntry.Create(asked with { Role = role }, out var secret).ToString();
        session.Output.WriteLine(json
            ? new JsonObject { ["key"] = secret, ["line"] = line }.ToJsonString()
            : $"{secret}\n{line}");
        return ExitCodes.Ok;
    }
}
