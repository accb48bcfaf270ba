using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

public sealed partial record LockEvent
{
    /// <summary>Obsolete. The former name of <c>holder</c>.</summary>
    [JsonPropertyOrder(1)] // lockctl knows an event by its first field, kind.
    [Obsolete("Use Holder.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? Owner
    {
        get => Holder;
        init => Holder = value ?? Holder;
    }
}
