using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace LockActors.Bench.Report;

/// <summary>What was measured, and on what.</summary>
internal static class Versions
{
    private static readonly string[] Packages =
        ["StackExchange.Redis", "DistributedLock.Redis", "RedLock.net", "dotnet-etcd", "Microsoft.Orleans.Server"];

    /// <summary>The runtime, the libraries and the servers.</summary>
    public static string Describe()
    {
        var resolved = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "LockActors.Bench.deps.json"));
        var packages = Packages.Select(
            name => $"{name} {Regex.Match(resolved, $"\"{Regex.Escape(name)}/([^\"]+)\"").Groups[1].Value}");
        var redis = Regex.Match(Say("redis-server", "--version"), "v=([0-9.]+)").Groups[1].Value;
        var etcd = Regex.Match(Say("etcd", "--version"), "etcd Version: ([0-9.]+)");
        string[] servers = etcd.Success ? [$"Redis {redis}", $"etcd {etcd.Groups[1].Value}"] : [$"Redis {redis}"];
        return string.Join(", ", [RuntimeInformation.FrameworkDescription, .. packages, .. servers]);
    }

    /// <summary>The commit of this project, where it is known.</summary>
    public static string Commit(string folder) =>
        Say("git", "-C", folder, "rev-parse", "--short=10", "HEAD") is { Length: > 0 } commit ? commit : "unknown";

    private static string Say(string program, params string[] args)
    {
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo(program, args) { RedirectStandardOutput = true, RedirectStandardError = true })!;
            return process.StandardOutput.ReadToEnd().Trim();
        }
        catch (Win32Exception)
        {
            return "";
        }
    }
}
