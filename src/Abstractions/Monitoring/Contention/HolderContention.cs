using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>What a group of holders did to the locks of a key family.</summary>
/// <param name="Name">The grain type, or the start of the holder names. Three groups are in parentheses:
/// <c>(unnamed)</c>, <c>(other)</c>, and <c>(no known holder)</c> for waits that the lease store or a holder outside
/// the service caused.</param>
/// <param name="WaitShare">Its share of the family's waiting, from 0 to 1.</param>
/// <param name="WaitCaused">The waiting that was seen while it held a lock. Concurrent holders get equal parts.</param>
/// <param name="TimeHeld">The total length of its holds that have ended.</param>
public sealed record HolderContention(
    string Name,
    double WaitShare,
    [property: JsonPropertyName("waitCausedMs")] TimeSpan WaitCaused,
    [property: JsonPropertyName("timeHeldMs")] TimeSpan TimeHeld)
{
    /// <summary>The name of the holders that have no group of their own.</summary>
    internal const string OtherHolders = "(other)";
}
