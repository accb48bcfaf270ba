using System.ComponentModel;

namespace LockActors.Engine;

public readonly partial record struct StoreEffect
{
    /// <summary>Obsolete. Equivalent to <see cref="Holder"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Obsolete("Use Holder, and keep ReentrancyScope beside it.")]
    public OwnerId Owner
    {
        get => Holder;
        init => Holder = value;
    }
}
