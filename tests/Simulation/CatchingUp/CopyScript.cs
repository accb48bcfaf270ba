using LockActors.Engine;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A model of the parts of <c>catch-up.lua</c> that read and write one lock.</summary>
internal static class CopyScript
{
    public static LockReading Read(LockKeys keys) => new(keys.Value, keys.Left, keys.Fence, TimeSpan.FromHours(1))
    {
        IsMarked = keys.IsMarked(keys.Value),
        Journal = keys is { IsFree: false, Version: > 0 } ? new("holders", keys.Version, TimeSpan.Zero) : null,
    };

    /// <returns>Whether the lock has the wanted value.</returns>
    public static bool Write(LockKeys keys, CatchUpWrite write)
    {
        var (_, seen, wanted) = write;
        var (ttl, version) = (wanted.Left, wanted.Journal?.Version ?? 0);
        var isCounted = keys.Counted == LeaseNames.IdentityOf(keys.Value);
        if (keys.Value == wanted.Value || wanted.Value == LockReading.Placeholder)
        {
            keys.Counted = isCounted ? wanted.Identity : keys.Counted;
            ttl = TimeMath.Later(ttl, keys.Left);
            version = keys.Value == wanted.Value ? Math.Max(version, keys.Version) : version;
        }
        else if (isCounted || keys.Value != seen.Value || keys.Fence != seen.Fence
            || (keys.IsMarked(wanted.Value) && !keys.Has(wanted.Value)))
        {
            return false;
        }
        else if (!wanted.IsFree && wanted.Fence.Contains(wanted.Identity, StringComparison.Ordinal))
        {
            keys.Mark(wanted.Value);
        }

        var isNew = keys.Value != wanted.Value;
        keys.Set(wanted.Value, ttl, version);
        keys.Raise(wanted.Fence);
        keys.IsFromCatchUp |= isNew;
        return true;
    }
}
