using System.Collections;

namespace LockActors.Silo.Settings;

/// <summary>The environment variables that provide settings: <c>LOCKACTORS_STORE__KIND</c>, or .NET's usual form
/// <c>LockActors__Store__Kind</c>. Names are case-insensitive.</summary>
internal static class EnvironmentSettings
{
    public const string Prefix = "LOCKACTORS_";
    public const string UsualPrefix = "LOCKACTORS__";

    /// <summary>Returns the name of a setting's variable, as it is spelled in the environment.</summary>
    public static string NameOf(string prefix, string path)
    {
        var name = prefix + path.Replace(":", "__", StringComparison.Ordinal).ToUpperInvariant();
        return All().FirstOrDefault(one => name.Equals(one.Name, StringComparison.OrdinalIgnoreCase)).Name ?? name;
    }

    /// <summary>Returns a warning for each variable that looks like a setting but is not one.</summary>
    /// <param name="isKnown">Whether a name is that of a setting, or of an item of a list.</param>
    public static IEnumerable<string> Ignored(IReadOnlyCollection<string> settings, Func<string, bool> isKnown)
    {
        foreach (var (name, value) in All())
        {
            var isUsual = name.StartsWith(UsualPrefix, StringComparison.OrdinalIgnoreCase);
            var path = name[(isUsual ? UsualPrefix : Prefix).Length..].Replace("__", ":", StringComparison.Ordinal);

            // Other names with a single underscore belong to lockctl, or are Kubernetes service variables such as
            // LOCKACTORS_HTTP_PORT.
            var isMeant = isUsual || (!path.Contains(':') && !value.Contains("://", StringComparison.Ordinal));
            var setting = settings.FirstOrDefault(one => IsMeantBy(path, one))
                ?? CommandLine.SettingsOfFlags().FirstOrDefault(one => IsMeantBy(path, one.Flag)).Setting;
            if (isMeant && !isKnown(path) && (isUsual || setting is not null))
            {
                yield return setting is null
                    ? $"{name} is ignored: it is not a setting of this server."
                    : $"{name} is ignored. The setting is {NameOf(Prefix, setting)}.";
            }
        }
    }

    private static bool IsMeantBy(string path, string name) =>
        LettersOf(path).Equals(LettersOf(name), StringComparison.OrdinalIgnoreCase);

    private static string LettersOf(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit));

    private static IEnumerable<(string Name, string Value)> All() =>
        from DictionaryEntry variable in Environment.GetEnvironmentVariables()
        let name = (string)variable.Key
        where name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
        orderby name
        select (name, (string?)variable.Value ?? "");
}
