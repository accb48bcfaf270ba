namespace LockActors;

/// <summary>Whether a call has reached a standby, whose grain may still serve the key too.</summary>
internal enum StandbyKind : byte
{
    None,
    Plain,
}
