using Microsoft.Extensions.Logging;

namespace LockActors.Sqlite;

internal static partial class FileLog
{
    [LoggerMessage(2101, LogLevel.Warning,
        "The lease file {Path} is mounted without its folder, so its -wal file stays in this container. If the "
        + "container is replaced after a crash, held locks may be granted again. Mount the folder instead.",
        EventName = nameof(FileMountedAlone))]
    public static partial void FileMountedAlone(this ILogger log, string path);

    [LoggerMessage(2102, LogLevel.Warning,
        "The lease file {Path} is on a file system that other machines may share ({Type}), where a lock can have two "
        + "holders. Move it to a local disk. If only this machine opens it, set AllowNetworkFileSystem.",
        EventName = nameof(FileMayBeShared))]
    public static partial void FileMayBeShared(this ILogger log, string path, string type);

    [LoggerMessage(2103, LogLevel.Warning,
        "The path of the lease file {Path} ends with {Character}. Processes that omit it use another file, and can "
        + "hold the same locks.", EventName = nameof(PathEndsWithWhiteSpace))]
    public static partial void PathEndsWithWhiteSpace(this ILogger log, string path, string character);
}
