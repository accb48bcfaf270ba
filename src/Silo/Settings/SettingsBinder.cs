using System.Collections;
using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Net;
using System.Reflection;
using LockActors.Redis;

namespace LockActors.Silo.Settings;

/// <summary>Binds the settings with the configuration binder, and validates them with their annotations. Each error is
/// one line that names the argument, variable or file entry that caused it.</summary>
/// <remarks>The binder alone would stop at the first invalid value.</remarks>
internal sealed class SettingsBinder
{
    private const string NotShown = "(not shown)";

    private readonly SettingsSources _sources;
    private readonly Dictionary<string, string?> _values = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _errors = [];

    static SettingsBinder()
    {
        TypeDescriptor.AddAttributes(typeof(TimeSpan), new TypeConverterAttribute(typeof(DurationConverter)));
        TypeDescriptor.AddAttributes(typeof(IPAddress), new TypeConverterAttribute(typeof(IPAddressConverter)));
    }

    private SettingsBinder(SettingsSources sources) => _sources = sources;

    /// <summary>Reads all settings.</summary>
    /// <param name="settings">The settings; valid only if there are no errors.</param>
    /// <returns>The errors, one line each.</returns>
    public static IReadOnlyList<string> Bind(SettingsSources sources, out ServerSettings settings)
    {
        var binder = new SettingsBinder(sources);
        binder.Collect();
        settings = new ConfigurationBuilder().AddInMemoryCollection(binder._values).Build().Get<ServerSettings>()
            ?? new ServerSettings();
        foreach (var (path, section) in Sections(settings, ""))
        {
            binder.CheckRanges(path, section);
        }

        // Cross-check only if each setting is valid alone, so that one mistake is not reported twice.
        if (binder._errors.Count == 0)
        {
            foreach (var (path, section) in Sections(settings, ""))
            {
                binder.CheckTogether(path, section);
            }
        }

        settings = settings with { Silo = settings.Silo with { MayMovePorts = binder.MayMovePorts(settings.Silo) } };
        return binder._errors;
    }

    /// <summary>Returns a warning for each value that has no effect, or another one than it seems to have.</summary>
    public static IEnumerable<string> Warnings(SettingsSources sources) => Ignored(sources).Concat(
        Known().Where(static leaf => TypeOf(leaf.Value) == typeof(TimeSpan))
            .Select(leaf => sources.Find(leaf.Key) is var (text, origin) ? DurationText.WarningFor(origin, text) : null)
            .OfType<string>());

    /// <summary>Returns a warning for each value that is set but has no effect.</summary>
    public static IEnumerable<string> Ignored(SettingsSources sources)
    {
        var known = Known();
        var withdrawn =
            from leaf in known
            let reason = leaf.Value.GetCustomAttribute<ObsoleteAttribute>()?.Message
            where reason is not null
            let found = sources.Find(leaf.Key)
            where found is not null
            select $"{found.Value.Origin} is ignored. {reason}";
        return withdrawn.Concat(EnvironmentSettings.Ignored(known.Keys, path => IsKnown(path, known)));
    }

    private bool MayMovePorts(SiloSettings silo) => silo.IsAlone
        && !_values.ContainsKey($"{nameof(ServerSettings.Silo)}:{nameof(SiloSettings.SiloPort)}")
        && !_values.ContainsKey($"{nameof(ServerSettings.Silo)}:{nameof(SiloSettings.GatewayPort)}");

    /// <summary>Takes each setting from the source with the highest priority. Lists are not merged across
    /// sources.</summary>
    private void Collect()
    {
        var known = Known();
        foreach (var (path, property) in known)
        {
            if (IsList(property))
            {
                var hidesRest = false;
                var before = "";
                foreach (var (at, (value, origin)) in (_sources.FindList(path, SplitOf(property)) ?? []).Index())
                {
                    Take($"{path}:{at}", property, value, origin, hidesRest, hidesRest && origin == before);

                    // What follows an option or a URL may be the rest of a password that contains a comma.
                    hidesRest |= !ConnectionStrings.IsShowable(value);
                    before = origin;
                }
            }
            else if (_sources.Find(path) is var (value, origin))
            {
                Take(path, property, value, origin);
            }
        }

        var sections = known.Keys.Where(static path => path.Contains(':'))
            .ToLookup(static path => path.Split(':')[0], StringComparer.OrdinalIgnoreCase);
        foreach (var (path, origin) in _sources.All(sections.Contains).Where(set => !IsKnown(set.Path, known)))
        {
            var hint = sections[path].FirstOrDefault() is { } one ? $", but a section with settings such as {one}" : "";
            _errors.Add($"{origin} is not a setting of this server{hint}.");
        }
    }

    private static Dictionary<string, PropertyInfo> Known() => Leaves(typeof(ServerSettings), "").ToDictionary(
        static leaf => leaf.Path, static leaf => leaf.Property, StringComparer.OrdinalIgnoreCase);

    private static bool IsKnown(string path, Dictionary<string, PropertyInfo> known) => known.ContainsKey(path)
        || (path.LastIndexOf(':') is > 0 and var at
            && int.TryParse(path.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _)
            && known.TryGetValue(path[..at], out var property) && IsList(property));

    private static Func<string, IEnumerable<string>> SplitOf(PropertyInfo list) =>
        list.IsDefined(typeof(HostAndPortAttribute)) ? ConnectionStrings.Split
            : static text => text.Split(',', StringSplitOptions.TrimEntries);

    /// <param name="origin">The argument, variable or file entry that set the value.</param>
    /// <param name="isHidden">Whether the value may be a fragment of a password.</param>
    /// <param name="isRest">Whether that is because it was split from the same string as the previous item.</param>
    private void Take(
        string path,
        PropertyInfo property,
        string value,
        string origin,
        bool isHidden = false,
        bool isRest = false)
    {
        if (IsList(property) && property.IsDefined(typeof(HostAndPortAttribute)) && string.IsNullOrWhiteSpace(value))
        {
            _errors.Add($"{origin} is empty, or has an empty item. To remove a master, list all that remain.");
            return;
        }

        var type = IsList(property) ? typeof(string) : TypeOf(property);
        var member = type.IsEnum ? EnumSettingNames.Parse(type, value)?.ToString() : null;
        var isRead = type.IsEnum ? member is not null : TypeDescriptor.GetConverter(type).IsValid(value);
        if (isRead && (type != typeof(string) || Rules(property).All(rule =>
            isRest && rule is HostAndPortAttribute ? HostAndPortAttribute.HasPort(value) : rule.IsValid(value))))
        {
            _values[path] = member ?? value;
        }
        else
        {
            Refuse(property, value, origin, isHidden);
        }
    }

    private void CheckRanges(string path, object section)
    {
        foreach (var property in section.GetType().GetProperties().Where(static one => IsLeaf(one) && !IsList(one)))
        {
            var full = Join(path, property.Name);
            if (_values.ContainsKey(full)
                && !Rules(property).All(rule => rule.IsValid(property.GetValue(section)))
                && _sources.Find(full) is var (value, origin))
            {
                Refuse(property, value, origin);
            }
        }
    }

    private void CheckTogether(string path, object section)
    {
        if (section is IValidatableObject whole)
        {
            foreach (var result in whole.Validate(new ValidationContext(section)))
            {
                var member = Join(path, result.MemberNames.First());
                _errors.Add($"{_sources.Find(member)?.Origin ?? member} {result.ErrorMessage}.");
            }
        }
    }

    private void Refuse(PropertyInfo property, string value, string origin, bool isHidden = false)
    {
        // Mention the unit, because a bare number may look as if it is within the range.
        var needsUnit = TypeOf(property) == typeof(TimeSpan)
            && DurationText.ParseSetting(value) is null && value is [.., >= '0' and <= '9'];
        var limit = (needsUnit ? "a time with its unit, " : "") + LimitOf(property);
        var shown = value switch
        {
            _ when isHidden => NotShown,
            _ when property.IsDefined(typeof(RedactAttribute)) => WithoutSecrets(value),
            _ => value,
        };
        _errors.Add($"{origin} is '{shown}'; it must be {limit}.");
    }

    /// <summary>Returns the part of a connection string before its options, if that is safe to show.</summary>
    private static string WithoutSecrets(string value) =>
        value.Split(',')[0] is var first && ConnectionStrings.IsShowable(first) ? first : NotShown;

    private static string LimitOf(PropertyInfo property)
    {
        var rules = Rules(property);
        var type = TypeOf(property);
        if (rules.OfType<RangeAttribute>().FirstOrDefault() is { } range)
        {
            return $"{Show(range.Minimum)} to {Show(range.Maximum)}";
        }

        return rules.FirstOrDefault()?.ErrorMessage ?? type switch
        {
            { IsEnum: true } => OneOf([.. EnumSettingNames.Of(type)]),
            _ when type == typeof(bool) => "true or false",
            _ when type == typeof(int) => "a whole number",
            _ when type == typeof(TimeSpan) => "such as 500ms, 10s, 5m, 2h or 1d",
            _ when type == typeof(IPAddress) => "an IP address",
            _ => "a string",
        };
    }

    private static string Show(object bound) => Convert.ToString(bound, CultureInfo.InvariantCulture) is { } text
        && DurationText.ParseSetting(text) is { } time ? OptionRanges.Show(time) : $"{bound}";

    private static string OneOf(string[] words) => $"{string.Join(", ", words[..^1])} or {words[^1]}";

    private static IEnumerable<(string Path, PropertyInfo Property)> Leaves(Type type, string path)
    {
        foreach (var property in type.GetProperties())
        {
            if (IsLeaf(property))
            {
                yield return (Join(path, property.Name), property);
            }
            else if (IsSection(property))
            {
                foreach (var leaf in Leaves(property.PropertyType, Join(path, property.Name)))
                {
                    yield return leaf;
                }
            }
        }
    }

    private static IEnumerable<(string Path, object Section)> Sections(object section, string path)
    {
        yield return (path, section);
        foreach (var property in section.GetType().GetProperties().Where(IsSection))
        {
            foreach (var inner in Sections(property.GetValue(section)!, Join(path, property.Name)))
            {
                yield return inner;
            }
        }
    }

    private static string Join(string path, string name) => path.Length == 0 ? name : $"{path}:{name}";

    private static IReadOnlyList<ValidationAttribute> Rules(PropertyInfo property) =>
        [.. property.GetCustomAttributes<ValidationAttribute>()];

    private static Type TypeOf(PropertyInfo property) =>
        Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;

    private static bool IsList(PropertyInfo property) =>
        property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable));

    private static bool IsLeaf(PropertyInfo property) => property.CanWrite
        && (TypeOf(property).IsValueType || IsList(property)
            || property.PropertyType == typeof(string) || property.PropertyType == typeof(IPAddress));

    private static bool IsSection(PropertyInfo property) => property.CanWrite && !IsLeaf(property);
}
