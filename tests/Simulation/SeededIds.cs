using System.Reflection;

namespace LockActors.Simulation;

/// <summary>Lets the lease ids and request ids of this thread come from a seed. A shared lease changes its id by only
/// 15 bits, so two of its ids can be equal by chance, and a seed must repeat that too.</summary>
internal static class SeededIds
{
    private const BindingFlags Private = BindingFlags.NonPublic | BindingFlags.Static;

    private static readonly FieldInfo Pool = typeof(RandomBits).GetField("_pool", Private)!;
    private static readonly FieldInfo Used = typeof(RandomBits).GetField("_used", Private)!;
    private static readonly int PoolSize = (int)typeof(RandomBits).GetField("PoolSize", Private)!.GetValue(null)!;

    [ThreadStatic]
    private static Random? _source;

    /// <summary>Replaces the unused bits, unless nearly all are unused and from the same source.</summary>
    public static void Refill(Random source)
    {
        if (_source != source || (int)Used.GetValue(null)! > PoolSize / 8)
        {
            var bits = new byte[PoolSize];
            source.NextBytes(bits);
            Pool.SetValue(null, bits);
            Used.SetValue(null, 0);
            _source = source;
        }
    }
}
