namespace LockActors.Wire;

/// <summary>Checks the numbers and lists of a request body against their limits.</summary>
internal static class WireLimits
{
    /// <summary>Checks a required number that is not negative.</summary>
    public static LimitViolation? Check(string field, long? value, long max) =>
        value is null ? new(field, $"{field} is required: a whole number from 0 to {max}.")
        : value < 0 || value > max ? new(field, $"{field} is {value}; it must be from 0 to {max}.")
        : null;

    /// <summary>Checks an optional list. An invalid item is reported for its list.</summary>
    public static LimitViolation? CheckList<T>(
        string field, IReadOnlyList<T>? items, int max, Func<T, LimitViolation?> check)
        where T : class
    {
        if (items?.Count > max)
        {
            return new(field, $"{field} has {items.Count} items; it takes 0 to {max}.");
        }

        for (var i = 0; i < items?.Count; i++)
        {
            if ((items[i] is { } item ? check(item)?.Message : "null is not an item.") is { } error)
            {
                return new(field, $"{field}[{i}]: {error}");
            }
        }

        return null;
    }
}
