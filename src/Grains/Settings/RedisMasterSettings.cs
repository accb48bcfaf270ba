using Microsoft.Extensions.Configuration;
using Master = LockActors.Actors.RedisStoreSettings.Master;

namespace LockActors.Grains;

/// <summary>Reads the Redis masters of a <see cref="LockGrainsSection"/>. Errors quote no value, because any of them
/// may be a misplaced connection string with its password.</summary>
/// <param name="application">The configuration that has the section <c>ConnectionStrings</c>.</param>
internal sealed class RedisMasterSettings(IConfigurationSection section, IConfiguration application)
{
    public const string ServiceKey = nameof(ServiceKey);

    private const string ConnectionString = nameof(ConnectionString);
    private const string ConnectionName = nameof(ConnectionName);

    /// <summary>In order of precedence, as in Orleans' own Redis providers.</summary>
    private static readonly string[] ConnectionKeys = [ServiceKey, ConnectionString, ConnectionName];

    public static IReadOnlyList<string> Keys => [.. ConnectionKeys, nameof(Masters)];

    private IConfigurationSection Masters => section.GetSection(nameof(Masters));

    public Master ReadOne() => ReadItems().Count > 0
        ? throw Masters.Error(
            $"is for a quorum; set {section.Path}:ProviderType to Redlock, or name one Redis by {ConnectionString}")
        : ReadConnection(section);

    public IReadOnlyList<Master> ReadQuorum()
    {
        List<Master> masters = ReadItems().ConvertAll(ReadItem);
        if (masters.GroupBy(static one => one.Value).FirstOrDefault(static same => same.Count() > 1) is { } repeated)
        {
            throw repeated.Last().Error("repeats another master; each master must be a separate Redis");
        }

        return masters.Count > 1
            ? masters
            : throw Masters.Error($"must list several masters for Redlock, preferably 3 or 5; it has {masters.Count}");
    }

    private List<IConfigurationSection> ReadItems()
    {
        List<IConfigurationSection> items = [.. Masters.Items()];
        var empty = items.Where(static item => !item.GetChildren().Any() && item.Text() is null)
            .Select(static item => $"{nameof(Masters)}:{item.Key}").ToList();
        return empty.Count == 0 ? items : throw Masters.Error(
            $"has empty items ({string.Join(", ", empty)}); an override cannot remove a master, so list the masters "
            + "only in the settings of each environment");
    }

    private Master ReadItem(IConfigurationSection item)
    {
        if (!item.GetChildren().Any())
        {
            return new(item.Text() ?? "", IsServiceKey: false, item.Error);
        }

        item.RequireKnownKeys(ConnectionKeys);
        return ReadConnection(item);
    }

    private Master ReadConnection(IConfigurationSection parent)
    {
        var setting = ConnectionKeys.Select(parent.GetSection).FirstOrDefault(static one => one.Text() is not null)
            ?? throw parent.Error($"names no Redis; set its {ConnectionString}, {ConnectionName} or {ServiceKey}");
        var source = setting.Key == ConnectionName
            ? application.GetSection($"ConnectionStrings:{setting.Text()}")
            : setting;
        return new(
            source.Text() ?? throw setting.Error("names no entry of the section ConnectionStrings"),
            setting.Key == ServiceKey,
            source.Error);
    }
}
