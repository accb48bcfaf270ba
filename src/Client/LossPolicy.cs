namespace LockActors.Client;

/// <summary>Specifies whether losing a lock cancels the holder's work.</summary>
public enum LossPolicy
{
    /// <summary><see cref="ILockHandle.LostToken"/> is cancelled. The default.</summary>
    Cancel = 0,

    /// <summary>Nothing is cancelled. Use this for work that is protected by a fencing token and should run to
    /// completion. <see cref="ILockHandle.IsHeld"/> still reports the loss.</summary>
    Continue = 1,
}
