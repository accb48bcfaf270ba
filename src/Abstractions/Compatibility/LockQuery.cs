namespace LockActors;

public sealed partial record LockQuery
{
    /// <summary>The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder.")]
    public string Owner
    {
        get => Holder;
        init => Holder = value;
    }
}
