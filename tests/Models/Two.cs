namespace LockActors.Models;

/// <summary>An immutable pair that is compared by value.</summary>
internal readonly record struct Two<T>(T First, T Second)
{
    public T this[int at] => at == 0 ? First : Second;

    public Two<T> With(int at, T item) => at == 0 ? new(item, Second) : new(First, item);

    public Two<T> Map(Func<T, T> map) => new(map(First), map(Second));

    /// <summary>The hash of a record is a sum, in which small numbers of nested records collide.</summary>
    public override int GetHashCode() => HashCode.Combine(First, Second);
}
