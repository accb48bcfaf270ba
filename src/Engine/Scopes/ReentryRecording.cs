namespace LockActors.Engine;

/// <summary>Whether the store knows that a scope has re-entered its lease at this activation.</summary>
internal enum ReentryRecording : byte
{
    /// <summary>The scope has not re-entered here since the last load.</summary>
    None,

    /// <summary>The scope has re-entered here, and the next write must record that.</summary>
    Pending,

    Stored,
}
