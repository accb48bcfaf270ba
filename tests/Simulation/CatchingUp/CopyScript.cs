using LockActors.Engine;
using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A model of the parts of <c>catch-up.lua</c> that read and write one lock.</summary>
internal static class CopyScript
{
    public static LockReading Read(LockKeys keys) => new(keys.Value, keys.Left, keys.Fence, TimeSpan.FromHours(1))
    {
        Left = keys.Value == LockKeys.Data ? TimeSpan.Zero : keys.Left,
        IsData = keys.Value == LockKeys.Data,
        IsOverlong = keys.Value != LockKeys.Data && keys.Left > keys.MaxTtl + Drift.Of(keys.MaxTtl),
        IsMarked = keys.IsMarked(keys.Value),
        KeptFence = !FenceRecord.Describes(keys.Fence, keys.Value) && FenceRecord.Describes(keys.KeptFence, keys.Value)
            ? keys.KeptFence
            : "",
        Journal = keys.IsFree ? null : JournalOf(keys.Value, keys.Version),
    };

    /// <returns>Null for version 0, which is that of an exclusive lease.</returns>
    public static JournalReading? JournalOf(string lease, long version) =>
        version > 0 ? new($"holders {lease} {version}\n", version, TimeSpan.Zero) : null;

    public static void RaiseCounter(LockKeys keys, string tokens)
    {
        var replaced = keys.Fence;
        keys.Raise(tokens);
        if (keys.Fence != replaced && FenceRecord.Describes(replaced, keys.Value))
        {
            keys.KeptFence = replaced;
        }
    }

    /// <returns>Whether the lock has the wanted value.</returns>
    public static bool Write(LockKeys keys, CatchUpWrite write)
    {
        var (_, seen, wanted) = write;
        var isKnown = keys.Value is "" or LockReading.Placeholder
            || keys.Value == seen.Value || keys.Value == wanted.Value || keys.IsMarked(keys.Value);
        if (!isKnown || keys.Value == LockKeys.Data)
        {
            return false;
        }

        var (ttl, version) = (wanted.Left, wanted.Journal?.Version ?? 0);
        var isCounted = keys.Counted == LeaseNames.IdentityOf(keys.Value);
        if (keys.Value == wanted.Value || wanted.Value == LockReading.Placeholder)
        {
            keys.Counted = isCounted ? LeaseNames.IdentityOf(wanted.Value) : keys.Counted;
            ttl = TimeMath.Later(ttl, keys.Left);
            ttl = wanted.Value == LockReading.Placeholder && ttl > keys.MaxTtl ? keys.MaxTtl : ttl;
            version = keys.Value == wanted.Value ? Math.Max(version, keys.Version) : version;
        }
        else if (isCounted || keys.Value != seen.Value || keys.Fence != seen.Fence
            || (keys.IsMarked(wanted.Value) && !keys.Has(wanted.Value)))
        {
            return false;
        }
        else if (!wanted.IsFree && wanted.Fence.Contains(wanted.Identity, StringComparison.Ordinal))
        {
            keys.Marks = keys.MarksWith(wanted.Value, keepsHeld: false);
        }

        var isNew = keys.Value != wanted.Value;
        keys.Set(wanted.Value, ttl, version);
        keys.Raise(wanted.Fence);
        keys.IsFromCatchUp |= isNew;
        return true;
    }
}
