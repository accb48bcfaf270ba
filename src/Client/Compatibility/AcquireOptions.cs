using System.ComponentModel;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace LockActors.Client;

public sealed partial record AcquireOptions
{
    /// <summary>Obsolete. The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder. A name makes no lock re-entrant; ReentrancyScope does.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [IgnoreDataMember]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]
    public OwnerId Owner
    {
        get => Holder;
        init => Holder = value;
    }
}
