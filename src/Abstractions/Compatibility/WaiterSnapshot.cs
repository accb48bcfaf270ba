using System.ComponentModel;

namespace LockActors;

public sealed partial record WaiterSnapshot
{
    /// <summary>Obsolete. The former name of <see cref="Name"/>.</summary>
    [Obsolete("Use Name.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Name;
        init => Name = value;
    }
}
