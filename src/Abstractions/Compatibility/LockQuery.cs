namespace LockActors;

public sealed partial record LockQuery
{
    /// <summary>Obsolete. The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder.")]
    public string Owner
    {
        get => Holder;
        init => Holder = value;
    }
}
