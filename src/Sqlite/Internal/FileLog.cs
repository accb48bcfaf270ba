using Microsoft.Extensions.Logging;

namespace LockActors.Sqlite;

internal static partial class FileLog
{
    [LoggerMessage(2101, LogLevel.Warning,
        "The lease file {Path} is mounted without its folder, so its -wal file stays in this container. If the "
        + "container is replaced after a crash, held locks may be granted again. Mount the folder instead.",
        EventName = nameof(FileMountedAlone))]
    public static partial void FileMountedAlone(this ILogger log, string path);
}
