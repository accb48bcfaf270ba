namespace LockActors.Engine;

/// <summary>Helpers for <see cref="LockMode"/>.</summary>
internal static class LockModeExtensions
{
    /// <summary>The mode of a lock whose first holder has the given mode.</summary>
    public static LockMode OfLock(this LockMode mode) => mode == LockMode.Upgradeable ? LockMode.Shared : mode;
}
