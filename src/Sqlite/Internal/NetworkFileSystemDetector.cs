using System.Collections.Frozen;

namespace LockActors.Sqlite;

/// <summary>Recognizes file systems that other machines may share. Their kernels share neither SQLite's memory nor a
/// clock, and often no locks.</summary>
internal static class NetworkFileSystemDetector
{
    /// <summary>Network and cluster file systems, and folders that a virtual machine shares with its host, by their
    /// names in Linux's mount table.</summary>
    private static readonly FrozenSet<string> Shared = FrozenSet.Create(
        "9p", "acfs", "afs", "beegfs", "ceph", "cifs", "coda", "cvfs", "davfs", "drvfs", "fakeowner", "fhgfs", "gfs",
        "gfs2", "glusterfs", "gpfs", "ibrix", "lustre", "ncpfs", "nfs", "nfs4", "ocfs2", "orangefs", "panfs", "prl_fs",
        "pvfs2", "smb", "smb2", "smb3", "smbfs", "snfs", "vboxsf", "virtiofs", "vmhgfs", "wekafs");

    /// <summary>Any program can serve a FUSE file system, so only those known to be local are accepted.</summary>
    private static readonly FrozenSet<string> LocalFuse = FrozenSet.Create(
        "fuse.cryfs", "fuse.encfs", "fuse.exfat", "fuse.fuse-overlayfs", "fuse.gocryptfs", "fuse.ntfs-3g");

    /// <summary>The name of the file system of a path, if other machines may have it too.</summary>
    public static string? SharedNameOf(string path)
    {
        var place = Path.GetFullPath(path);
        if (OperatingSystem.IsWindows())
        {
            return IsWindowsShare(place, static drive => new DriveInfo(drive).DriveType == DriveType.Network)
                ? "smb"
                : null;
        }

        place = ExistingPartOf(place);
        if (OperatingSystem.IsLinux() && TypeOf(place) is { } type)
        {
            return Shared.Contains(type) || (type.Split('.') is ["fuse", ..] && !LocalFuse.Contains(type))
                ? type
                : null;
        }

        return new DriveInfo(place) is { DriveType: DriveType.Network } other ? other.DriveFormat : null;
    }

    /// <summary>Whether a file system is a network or cluster one, by its type or by .NET's drive type.</summary>
    /// <remarks>Any other is usually used by one machine, and existing lease files may be on it.</remarks>
    /// <param name="name">The result of <see cref="SharedNameOf"/>.</param>
    public static bool IsNetworkDrive(string path, string name) =>
        (Shared.Contains(name)
            && name is not ("drvfs" or "fakeowner" or "prl_fs" or "vboxsf" or "virtiofs" or "vmhgfs"))
        || new DriveInfo(ExistingPartOf(Path.GetFullPath(path))).DriveType == DriveType.Network;

    /// <summary>Whether a full Windows path leads to a share. The prefixes <c>\\?\</c> and <c>\\.\</c> also precede
    /// local drives and volumes.</summary>
    public static bool IsWindowsShare(string path, Func<string, bool> isNetworkDrive) => path switch
    {
        ['\\', '\\', '?' or '.', '\\', .. var rest] => rest.StartsWith(@"UNC\", StringComparison.OrdinalIgnoreCase)
            || (rest is [_, ':', ..] && isNetworkDrive(rest[..1])),
        ['\\', '\\', ..] => true,
        _ => isNetworkDrive(path[..1]),
    };

    /// <summary>A link whose target is missing is followed too, because the file will be created there.</summary>
    private static string ExistingPartOf(string path)
    {
        var place = new FileInfo(path).LinkTarget is null ? path : File.ResolveLinkTarget(path, true)!.FullName;
        while (!Path.Exists(place) && Path.GetDirectoryName(place) is { } folder)
        {
            place = folder;
        }

        return place;
    }

    private static string? TypeOf(string path) => Linux.MountOf(path) is { } mount
        ? Linux.ReadProc("self/mountinfo").FirstOrDefault(line => line is [var id, ..] && id == mount)
            ?.SkipWhile(static word => word != "-").ElementAtOrDefault(1)
        : null;
}
