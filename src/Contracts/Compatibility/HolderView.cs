using System.ComponentModel;

namespace LockActors.Contracts;

public sealed partial record HolderView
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
