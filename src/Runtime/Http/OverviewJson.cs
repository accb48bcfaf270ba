using System.Text.Json.Serialization;
using LockActors.Monitoring;

namespace LockActors.Wire;

/// <summary>The JSON serialization of the overview. Like other monitoring data, it has durations in
/// milliseconds.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(MillisecondsConverter)])]
[JsonSerializable(typeof(OverviewAnswer))]
internal sealed partial class OverviewJson : JsonSerializerContext;
