using System.Text.Json;
using LockActors.Redis.Scripts;

namespace LockActors.Redis.Tests;

/// <summary>The Lua functions agree with the descriptions from which their calls are encoded.</summary>
public sealed class LeaseVerbTests
{
    [Theory]
    [InlineData("PLACE", "leases.lua", "place")]
    [InlineData("PLACE_NEW", "leases.lua", "place_new")]
    [InlineData("PLACE_NEW", "uncontended.lua", "try_place")]
    [InlineData("REMOVE", "leases.lua", "remove")]
    [InlineData("EXTEND", "renewals.lua", "verbs.extend")]
    [InlineData("REMOVE_OVERLONG", "renewals.lua", "verbs.remove_overlong")]
    [InlineData("LOAD", "renewals.lua", "verbs.load")]
    [InlineData("QUEUE", "wait-queue.lua", "queue")]
    [InlineData("QUEUE", "shared-leases.lua", "verbs.queue")]
    [InlineData("EXTEND_SHARED", "shared-leases.lua", "verbs.extend")]
    [InlineData("PASS_ON", "wait-queue.lua", "pass_on")]
    [InlineData("PASS_ON", "shared-leases.lua", "verbs.pass_on")]
    [InlineData("AWAIT", "wait-queue.lua", "verbs.await")]
    [InlineData("LEAVE", "wait-queue.lua", "verbs.leave")]
    [InlineData("RECALL", "wait-queue.lua", "verbs.recall")]
    [InlineData("RELEASE", "release.lua", "release")]
    [InlineData("REVOKE", "revoke.lua", "revoke")]
    [InlineData("DEMAND", "demand.lua", "demand")]
    [InlineData("REPAIR", "repair.lua", "repair")]
    public void Function_HasTheParametersOfItsVerb(string name, string file, string function)
    {
        var verb = LeaseVerbs.All.Single(each => each.LuaName == name);
        string[] keys = verb.Keys switch
        {
            VerbKeys.LockAndFence => ["lock", "fence"],
            VerbKeys.LockAndWaitQueue => ["lock", "wait_queue"],
            _ => ["lock", "fence", "wait_queue"],
        };
        string[] expected =
            [.. keys, .. verb.Arguments.Select(static each => JsonNamingPolicy.SnakeCaseLower.ConvertName($"{each}"))];

        using var code = new StreamReader(typeof(LeaseVerb).Assembly.GetManifestResourceStream(file)!);
        var parameters = code.ReadToEnd().Split($"function {function}(")[1].Split(')')[0]
            .Split(',', StringSplitOptions.TrimEntries);

        Assert.Equal(expected, parameters.SelectMany((parameter, at) => parameter switch
        {
            "_" => [expected[at]],
            "..." => expected[at..],
            _ => [parameter],
        }));
    }

    [Fact]
    public void Letters_AreDistinct() =>
        Assert.Distinct(LeaseVerbs.All.Select(static verb => verb.Letter).Append(LeaseCommand.YoungMasterLetter));

    /// <summary>Redis would report a misspelled constant only when its line runs.</summary>
    [Fact]
    public void Scripts_HaveNoUnexpandedMacro() => Assert.All(
        [LeaseScripts.Leases, LeaseScripts.CatchUp, OperatorScripts.DeleteThirdParty],
        static script => Assert.DoesNotMatch("[A-Z]_[A-Z]", script.Text));
}
