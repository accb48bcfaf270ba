using System.ComponentModel;

namespace LockActors.Contracts;

public sealed partial record LockQueryView
{
    /// <summary>Obsolete. The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Holder;
        init => Holder = value;
    }
}
