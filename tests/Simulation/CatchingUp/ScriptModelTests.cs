using LockActors.TestKit;

namespace LockActors.Simulation.CatchingUp;

/// <summary>The simulation proves something about the product only while its Redis behaves like the Lua scripts.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ScriptModelTests
{
    private const int StepsPerSeed = 40;

    /// <summary>The outcomes that show that the random commands have reached every part of the models.</summary>
    private static readonly HashSet<string> Expected =
    [
        "Place Done", "Place HeldByOther", "Place FenceTooLow", "Extend Done", "Extend PlacedAgain", "Extend NoVote",
        "Extend FenceTooLow", "Remove Done", "Remove Absent", "Revoke Done", "Revoke HeldByOther", "count Done",
        "count Uncounted", "count Absent", "write Done", "write NoVote", "remove Done", "copy True", "copy False",
        "delete True", "delete False", "block True", "block False", "repair True", "repair False",
        "Extend Missing",
    ];

    [SkippableFact]
    public async Task RandomCommands_OnTheModelsAndOnRedis_GiveTheSameRepliesAndKeys()
    {
        Skip.If(RedisServer.WhyMissing is not null, RedisServer.WhyMissing);
        await using var server = await RedisServer.StartAsync();
        await using var real = await RealScripts.ConnectAsync(server);
        HashSet<string> outcomes = [];

        for (var seed = 1; seed <= TestLength.Of(40, 1000); seed++)
        {
            var comparison = new ScriptComparison(real, seed, outcomes);
            for (var step = 0; step < StepsPerSeed; step++)
            {
                await comparison.StepAsync();
            }
        }

        Assert.Empty(Expected.Except(outcomes));
    }
}
