namespace LockActors.Simulation.Swarm;

internal static class RandomExtensions
{
    public static bool Chance(this Random random, double probability) => random.NextDouble() < probability;

    public static TimeSpan Between(this Random random, double fromSeconds, double toSeconds) =>
        TimeSpan.FromSeconds(fromSeconds + (random.NextDouble() * (toSeconds - fromSeconds)));

    /// <returns>The default value if there is no item.</returns>
    public static T? OneOf<T>(this Random random, IEnumerable<T> items)
    {
        var all = items.ToList();
        return all.ElementAtOrDefault((int)(random.NextDouble() * all.Count));
    }
}
