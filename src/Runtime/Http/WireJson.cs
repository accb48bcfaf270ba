using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The JSON serialization of the HTTP API's bodies.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowDuplicateProperties = false,
    MaxDepth = 8)]
[JsonSerializable(typeof(AcquireBody))]
[JsonSerializable(typeof(AcquireAnswer))]
[JsonSerializable(typeof(BatchBody))]
[JsonSerializable(typeof(BatchReply))]
[JsonSerializable(typeof(RenewBody))]
[JsonSerializable(typeof(ResumeBody))]
[JsonSerializable(typeof(ReclaimBody))]
[JsonSerializable(typeof(RenewManyBody))]
[JsonSerializable(typeof(RenewManyAnswer))]
[JsonSerializable(typeof(ConfirmBody))]
[JsonSerializable(typeof(RenewAnswer))]
[JsonSerializable(typeof(ReleaseBody))]
[JsonSerializable(typeof(ReleaseAnswer))]
[JsonSerializable(typeof(LetExpireAnswer))]
[JsonSerializable(typeof(CancelBody))]
[JsonSerializable(typeof(CancelAnswer))]
[JsonSerializable(typeof(DeadlockBody))]
[JsonSerializable(typeof(DeadlockAnswer))]
[JsonSerializable(typeof(WaitsBody))]
[JsonSerializable(typeof(WaitsAnswer))]
[JsonSerializable(typeof(RevokeBody))]
[JsonSerializable(typeof(RevokeAnswer))]
[JsonSerializable(typeof(LockItem))]
[JsonSerializable(typeof(LockItemPage))]
[JsonSerializable(typeof(HealthAnswer))]
[JsonSerializable(typeof(SessionAnswer))]
[JsonSerializable(typeof(StatusAnswer))]
[JsonSerializable(typeof(WireProblem))]
internal sealed partial class WireJson : JsonSerializerContext;
