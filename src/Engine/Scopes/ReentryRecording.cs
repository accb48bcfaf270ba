namespace LockActors.Engine;

/// <summary>Whether the store knows that a scope has re-entered its lease at this activation.</summary>
internal enum ReentryRecording : byte
{
    /// <summary>The scope has not re-entered here since the last load.</summary>
    None,

    /// <summary>It has, and the next write must say so.</summary>
    Pending,

    Stored,
}
