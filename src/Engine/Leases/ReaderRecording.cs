namespace LockActors.Engine;

/// <summary>When the plain readers of a lock are written to its journal.</summary>
internal enum ReaderRecording : byte
{
    /// <summary>Before they are answered. The stored journal is complete.</summary>
    Immediate,

    /// <summary>Before they are answered, but the last journal says that it may omit readers.</summary>
    Announced,

    /// <summary>In the background, after they are answered. The store has acknowledged a journal that says it may omit
    /// readers.</summary>
    Deferred,
}
