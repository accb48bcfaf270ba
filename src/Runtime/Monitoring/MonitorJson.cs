using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The JSON serialization of monitoring data, for the HTTP API and between silos. Durations are milliseconds;
/// timestamps are ISO 8601.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(MillisecondsConverter)])]
[JsonSerializable(typeof(LockOverview))]
[JsonSerializable(typeof(LockActivity))]
[JsonSerializable(typeof(LockCluster))]
[JsonSerializable(typeof(LockContention))]
[JsonSerializable(typeof(ContentionWindow))]
[JsonSerializable(typeof(CallerSummary))]
[JsonSerializable(typeof(HistoryInterval[]))]
[JsonSerializable(typeof(StoreAgeAnswer))]
[JsonSerializable(typeof(StoreFindingsAnswer))]
[JsonSerializable(typeof(LockEvent))]
[JsonSerializable(typeof(List<LockEvent>))]
internal sealed partial class MonitorJson : JsonSerializerContext;
