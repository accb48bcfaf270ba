using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>How serious a <see cref="StoreFinding"/> is.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<StoreFindingLevel>))]
public enum StoreFindingLevel
{
    /// <summary>A fact that needs no action.</summary>
    [JsonStringEnumMemberName("info")]
    Info = 0,

    /// <summary>The store hides the answer, or did not reply. This is not a failure.</summary>
    [JsonStringEnumMemberName("unknown")]
    Unknown = 1,

    /// <summary>Locks work, but are at risk.</summary>
    [JsonStringEnumMemberName("warning")]
    Warning = 2,

    /// <summary>A server refuses leases or may be losing them now. Health checks are degraded.</summary>
    [JsonStringEnumMemberName("error")]
    Error = 3,
}
