using System.Reflection;

namespace LockActors.Simulation;

/// <summary>Lets <see cref="Random.Shared"/> begin anew on this thread, so that a seed repeats the product's pauses
/// as well. There is no public way: on a runtime that keeps its state elsewhere, a seed repeats less.</summary>
internal static class SharedRandom
{
    private static readonly FieldInfo? State = typeof(Random)
        .GetNestedType("ThreadSafeRandom", BindingFlags.NonPublic)
        ?.GetField("t_random", BindingFlags.NonPublic | BindingFlags.Static);

    private static readonly FieldInfo[] Words =
    [
        .. (State?.FieldType.GetFields(BindingFlags.NonPublic | BindingFlags.Instance) ?? [])
            .Where(static field => field.FieldType == typeof(ulong)),
    ];

    public static void Seed(Random source)
    {
        if (State?.GetValue(null) is not { } state)
        {
            _ = Random.Shared.Next();
            state = State?.GetValue(null);
        }

        foreach (var word in state is null ? [] : Words)
        {
            word.SetValue(state, (ulong)source.NextInt64() | 1);
        }
    }
}
