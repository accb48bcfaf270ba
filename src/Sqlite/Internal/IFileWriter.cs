namespace LockActors.Sqlite;

/// <summary>Runs the transactions of one process on its lease file, in the order of their calls. Each gets the time of
/// the machine's monotonic clock.</summary>
internal interface IFileWriter
{
    /// <summary>The locks that this process waits for, which the writer polls between its transactions.</summary>
    FileWatchPoller Watches { get; }

    /// <inheritdoc cref="LeaseFile.Change"/>
    /// <param name="flushes">Whether the change must be durable, because a holder will rely on it.</param>
    /// <returns>Null after the commit; otherwise the cause of the unknown outcome.</returns>
    ValueTask<string?> ChangeAsync(LockKey key, bool flushes, Action<LockRow, TimeSpan> edit);

    /// <summary>Reads the file within a transaction.</summary>
    /// <returns>Null on success; otherwise the cause of the failure.</returns>
    ValueTask<string?> ReadAsync(Action<LeaseFile, TimeSpan> read);

    /// <summary>Polls the <see cref="Watches"/> without delay, because one has been added.</summary>
    void Wake();

    /// <summary>Commits the queued changes, and closes the file.</summary>
    Task CloseAsync();
}
