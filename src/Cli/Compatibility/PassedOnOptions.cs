namespace LockActors.Cli;

/// <summary>The options that earlier releases did not know, and passed on to the command of <c>run</c> even without
/// '--' before it. Once that command has begun, they still belong to it.</summary>
internal static class PassedOnOptions
{
    private static readonly string[] Names = ["--store", "--key-prefix", "--max-ttl", "--redis-young"];

    public static bool Contains(string name) => Names.Contains(name);
}
