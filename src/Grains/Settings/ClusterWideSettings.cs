using System.Globalization;
using LockActors.Actors;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>The settings that all silos of a cluster must agree on.</summary>
internal static class ClusterWideSettings
{
    public const string Store = nameof(Store);

    /// <summary>Not a setting: a silo that reports it answers <see cref="ISiloSettingsGrain.FindLeaseAsync"/>.
    /// </summary>
    public const string FindsLeases = nameof(FindsLeases);

    private const string KeyPrefix = "Store.KeyPrefix";
    private const string Memory = "memory";

    private static readonly string[] BuiltInStores = [Memory, "redis", "redlock", "file", "storage"];

    /// <summary>Their values by name. Silos of different releases compare them, so neither may change its form. The
    /// store's addresses are left out, because each silo may reach it through a proxy of its own.</summary>
    public static Dictionary<string, string> Of(LockGrainOptions options)
    {
        var limits = options.Limits;
        var settings = new Dictionary<string, string>
        {
            ["Limits.MinTtl"] = Show(limits.MinTtl),
            ["Limits.MaxTtl"] = Show(limits.MaxTtl),
            ["Limits.MaxWaiters"] = Show(limits.MaxWaiters),
            ["Limits.MaxHolds"] = Show(limits.MaxHolds),
            ["Limits.MaxTokenBlock"] = Show(limits.MaxTokenBlock),
            ["Limits.ConfirmWindow"] = Show(limits.ConfirmWindow),
            ["Limits.LivenessWindow"] = Show(limits.LivenessWindow),
            ["Limits.LockDelay"] = Show(limits.LockDelay),
            ["Limits.ResumeOnlyKnownHolders"] = limits.ResumeOnlyKnownHolders.ToString(),
            [Store] = options.Store is NoLeaseStore
                ? Memory
                : options.Store.Find<ILeaseStoreHealth>()?.Kind ?? "a store of the application",
            [FindsLeases] = bool.TrueString,
        };
        if (options.Store.Find<IHasKeyPrefix>() is { KeyPrefix: var prefix })
        {
            settings[KeyPrefix] = $"'{prefix}'";
        }

        return settings;
    }

    /// <summary>Describes a setting that proves that two silos use different stores, or returns null. The name of an
    /// application's store proves little, because it may be a decorator of the other silo's store.</summary>
    public static string? FindOtherStore(Dictionary<string, string> own, Dictionary<string, string> theirs)
    {
        string[] kinds = [own[Store], theirs.GetValueOrDefault(Store, own[Store])];
        if (kinds[0] != kinds[1] && (kinds.Contains(Memory) || kinds.All(BuiltInStores.Contains)))
        {
            return $"its store is {kinds[1]} instead of {kinds[0]}";
        }

        return own.TryGetValue(KeyPrefix, out var prefix) && theirs.GetValueOrDefault(KeyPrefix, prefix) != prefix
            ? $"its key prefix is {theirs[KeyPrefix]} instead of {prefix}"
            : null;
    }

    private static string Show(IFormattable value) => value.ToString(null, CultureInfo.InvariantCulture);
}
