namespace LockActors.Sqlite;

/// <summary>Publishes, as a <see cref="ByteRangeLockClaim"/> on each parent folder, which file the name of a lease file
/// refers to. These claims survive the deletion of the file or its folder, so a later process can detect that it has
/// found a different file than the one in use.</summary>
internal sealed class FileNameClaims : IDisposable
{
    private readonly List<LockableFile> _folders = [];

    /// <returns>False if a live process uses another file under this name.</returns>
    public bool TryAdd(string path, FileId file)
    {
        // Across a mount point, one name may rightly mean different files in different containers.
        var mount = Linux.MountOf(path);
        for (var name = Path.GetDirectoryName(path); name is not null; name = Path.GetDirectoryName(name))
        {
            var isSameMount = mount is null ? name == Path.GetDirectoryName(path) : Linux.MountOf(name) == mount;
            if (isSameMount && LockableFile.TryOpen(name, Linux.ReadOnly) is { } folder)
            {
                _folders.Add(folder);
                if (!TryPublish(new(Path.GetRelativePath(name, path), ByteRangeLockClaim.ValueOf(file)), folder))
                {
                    return false;
                }
            }
        }

        return true;
    }

    public void Dispose() => _folders.ForEach(static folder => folder.Dispose());

    private static bool TryPublish(ByteRangeLockClaim claim, LockableFile folder)
    {
        try
        {
            // In this order, at least one of two processes that start together sees the other.
            claim.Publish(folder);
            return !claim.IsContradicted(folder);
        }
        catch (IOException)
        {
            // Some file systems lock files but not folders.
            return true;
        }
    }
}
