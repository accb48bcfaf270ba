using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Engine;

public sealed partial record RestoredLease
{
    /// <summary>Obsolete. Equivalent to <see cref="Holder"/>.</summary>
    [JsonIgnore]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Obsolete("Use Holder, and keep ReentrancyScope beside it.")]
    public OwnerId Owner
    {
        get => Holder;
        init => Holder = value;
    }
}
