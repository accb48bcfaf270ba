namespace LockActors.Jobs;

/// <summary>The keys and names of the jobs that have been added to an application.</summary>
internal sealed class JobNameRegistry
{
    private readonly Dictionary<LockKey, string> _namesByKey = [];
    private readonly Dictionary<string, LockKey> _keysByName = new(StringComparer.OrdinalIgnoreCase);

    /// <returns>The job's name: the configured one, or else its class name, followed by its key if that name is
    /// taken.</returns>
    /// <exception cref="ArgumentException">Another job has the key or the name.</exception>
    public string Add(Type type, LockKey key, string? name)
    {
        if (_namesByKey.TryGetValue(key, out var other))
        {
            throw new ArgumentException(
                $"The job {DisplayText.Name(other)} with the key '{key}' was added already. Each "
                + "job needs a key of its own.",
                nameof(key));
        }

        name ??= _keysByName.ContainsKey(type.Name) ? $"{type.Name}:{key.Value}" : type.Name;
        if (!_keysByName.TryAdd(name, key))
        {
            throw new ArgumentException(
                $"The job with the key '{key}' cannot have the name {DisplayText.Name(name)}: a job "
                + "of that name was added "
                + $"already, with the key '{_keysByName[name]}'. Set another {nameof(LockedJobOptions)}.Name.");
        }

        _namesByKey.Add(key, name);
        return name;
    }
}
