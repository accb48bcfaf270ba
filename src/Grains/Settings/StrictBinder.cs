using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace LockActors.Grains;

/// <summary>Reads configuration sections, and refuses what it cannot use with the path of the setting. The
/// configuration binder ignores unknown keys, appends to lists, and reads a duration of <c>30</c> as days.</summary>
internal static class StrictBinder
{
    /// <summary>The keys that <see cref="BindTo"/> reads for a type.</summary>
    public static IEnumerable<string> KeysOf(Type options) => SettingsOf(options).Select(static one => one.Name);

    /// <summary>The settings that <see cref="BindTo"/> reads as durations for a type.</summary>
    public static IEnumerable<IConfigurationSection> DurationsOf(this IConfigurationSection section, Type options) =>
        SettingsOf(options).Where(static one => one.PropertyType == typeof(TimeSpan))
            .Select(one => section.GetSection(one.Name));

    /// <summary>Sets each option that is a single value, if the section has it.</summary>
    public static T BindTo<T>(this IConfigurationSection section, T options)
        where T : class
    {
        foreach (var property in SettingsOf(options.GetType()))
        {
            var setting = section.GetSection(property.Name);
            var text = setting.Text();
            if (property.PropertyType == typeof(string) && setting.Value is { } exact)
            {
                // An empty key prefix is a value, and its white space is part of the keys.
                property.SetValue(options, exact);
            }
            else if (text is not null)
            {
                property.SetValue(options, setting.Parse(property.PropertyType));
            }
        }

        return options;
    }

    /// <summary>The trimmed value of a setting; null if it is missing or empty.</summary>
    public static string? Text(this IConfigurationSection setting) => setting.GetChildren().Any()
        ? throw setting.Error("must be a single value, not a list or a section")
        : string.IsNullOrWhiteSpace(setting.Value) ? null : setting.Value.Trim();

    /// <summary>The items of a list, or the settings of a section.</summary>
    public static IEnumerable<IConfigurationSection> Items(this IConfigurationSection section) =>
        string.IsNullOrEmpty(section.Value)
            ? section.GetChildren()
            : throw section.Error("must be a list or a section, not a single value");

    /// <param name="nested">The paths of settings in subsections, which are only suggested.</param>
    public static void RequireKnownKeys(
        this IConfigurationSection section, IReadOnlyList<string> keys, params IEnumerable<string> nested)
    {
        if (section.Items().FirstOrDefault(one => !keys.Contains(one.Key, StringComparer.OrdinalIgnoreCase))
            is { } unknown)
        {
            var nearest = keys.Concat(nested).MinBy(key => Distance(unknown.Key, ConfigurationPath.GetSectionKey(key)));
            throw unknown.Error($"is not a setting; the nearest one is {section.Path}:{nearest}");
        }
    }

    public static object Parse(this IConfigurationSection setting, Type type)
    {
        var text = setting.Text() ?? "";
        (object? Value, string Expected) parsed = type switch
        {
            { IsEnum: true } =>
                (EnumSettingNames.Parse(type, text), $"one of {string.Join(", ", Enum.GetNames(type))}"),
            _ when type == typeof(bool) => (bool.TryParse(text, out var flag) ? flag : null, "true or false"),
            _ when type == typeof(int) =>
                (int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null, "a whole number"),
            _ when type == typeof(TimeSpan) =>
                (DurationText.ParseSetting(text), "a time such as 500ms, 10s, 5m or 00:05:00"),
            _ => throw new NotSupportedException($"{setting.Path} has the type {type}."),
        };
        return parsed.Value
            ?? throw setting.Error($"is {(text.Length == 0 ? "missing" : $"'{text}'")}; it must be {parsed.Expected}");
    }

    /// <param name="problem">The rest of a sentence that begins with the setting.</param>
    public static OrleansConfigurationException Error(this IConfigurationSection setting, string problem) =>
        new($"{setting.Path} {problem}.");

    /// <summary>A key that is part of a name, such as <c>Prefix</c>, is as near as one with two typos.</summary>
    private static int Distance(string key, string name) => Math.Min(
        EditDistance.Distance(key.ToUpperInvariant(), name.ToUpperInvariant()),
        name.Contains(key, StringComparison.OrdinalIgnoreCase) ? 2 : int.MaxValue);

    /// <summary>The properties that can be bound, without the hidden ones that are kept for compatibility.</summary>
    private static IEnumerable<PropertyInfo> SettingsOf(Type options) => options.GetProperties().Where(static one =>
        one.CanWrite && (one.PropertyType.IsValueType || one.PropertyType == typeof(string))
        && !one.IsDefined(typeof(EditorBrowsableAttribute)));
}
