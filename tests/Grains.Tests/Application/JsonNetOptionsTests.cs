using LockActors.Client;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace LockActors.Grains.Tests;

/// <summary>Options that an application stores with Json.NET, whose reader may reject unknown members.</summary>
public sealed class JsonNetOptionsTests
{
    [Fact]
    public void Serialize_WithNothingSet_WritesOnlyTheMembersOfRelease07() => Assert.Equal(
        ["Limit", "Holder", "ReentrancyScope", "MaxHold"],
        JObject.FromObject(new AcquireOptions()).Properties().Select(static member => member.Name));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [InlineData(null)]
    public void Deserialize_OfAllowMixedLimits_KeepsItsValue(bool? value)
    {
        var strict = new JsonSerializerSettings { MissingMemberHandling = MissingMemberHandling.Error };
        var options = new AcquireOptions { AllowMixedLimits = value };
        object[] written = [options, new { AllowMixedLimits = value }];

        Assert.All(
            written.Select(JsonConvert.SerializeObject),
            json => Assert.Equal(options, JsonConvert.DeserializeObject<AcquireOptions>(json, strict)));
    }
}
