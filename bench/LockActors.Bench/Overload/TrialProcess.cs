using System.Text.Json;
using LockActors.Bench.Processes;

namespace LockActors.Bench.Overload;

/// <summary>The parent's side of a process with a <see cref="TrialRole"/>. Disposing kills the process.</summary>
internal sealed class TrialProcess(Child child, string name, CancellationToken cancellationToken) : IDisposable
{
    /// <summary>The builds to measure: the release that the command line names, and null for the working tree.
    /// </summary>
    public static Release?[] BuildsOf(RunOptions options) => options.Release is { } release ? [release, null] : [null];

    public static string NameOf(Release? build) => build?.Name ?? "working tree";

    public static async Task<TrialProcess> StartAsync(Release? build, Trial trial, CancellationToken cancellationToken)
    {
        var name = $"{trial.Kind}, {NameOf(build)}";
        string[] args = [TrialRole.Command, JsonSerializer.Serialize(trial)];
        var child = build is null ? Child.StartSelf(name, args) : Child.Start(name, "dotnet", [build.Client, .. args]);
        try
        {
            await child.HearAsync<Usage>(cancellationToken);
            return new(child, name, cancellationToken);
        }
        catch
        {
            child.Dispose();
            throw;
        }
    }

    public async Task<Outcome> MeasureAsync(Step step)
    {
        var outcome = await child.AskAsync<Outcome>(step, cancellationToken);
        Console.Error.WriteLine(
            $"{name}, {step}: {outcome.Served} served and {outcome.Failed} failed in {outcome.Seconds:0.00} s, "
            + $"{outcome.Lost} lost");
        return outcome;
    }

    public void Dispose() => child.Dispose();
}
