using LockActors.Engine;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A model of <c>repair.lua</c>.</summary>
internal static class RepairScript
{
    /// <returns>Whether the lease was written.</returns>
    public static bool Write(LockKeys keys, LockReading seen, LockReading wanted)
    {
        if (keys.Value != seen.Value || keys.Fence != seen.Fence || (keys.IsFree && keys.IsMarked(wanted.Value)))
        {
            return false;
        }

        var hadIt = keys.Has(wanted.Value);
        if (hadIt && keys.Value != wanted.Value && keys.Version > wanted.Journal?.Version)
        {
            return false;
        }

        var version = Math.Max(wanted.Journal?.Version ?? 0, hadIt ? keys.Version : 0);
        keys.Set(wanted.Value, TimeMath.Later(wanted.Left, keys.Left), version);
        keys.Fence = wanted.Fence;
        keys.IsFromCatchUp |= !hadIt;
        return true;
    }
}
