namespace LockActors;

/// <summary>A flag that takes no part in the equality of the record that has it.</summary>
internal readonly record struct UncomparedFlag(bool IsSet)
{
    public bool Equals(UncomparedFlag other) => true;

    public override int GetHashCode() => 0;
}
