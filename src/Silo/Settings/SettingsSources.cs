using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.Configuration.Memory;

namespace LockActors.Silo.Settings;

/// <summary>The sources of settings, in order of priority: the command line, the environment (<c>LOCKACTORS_...</c>),
/// and the <c>LockActors</c> section of the JSON file that the command line names. No file is read implicitly, because
/// one in the working directory may belong to another program.</summary>
internal sealed class SettingsSources
{
    public const string Section = "LockActors";
    private const string UsualFile = "appsettings.json";

    private readonly CommandLine _line;
    private readonly string? _file;
    private readonly bool _isFileEmpty;
    private readonly bool _hasUndecodedBytes;
    private readonly IConfigurationRoot _root;

    /// <summary>The environment variables in .NET's usual form. Unknown names in this source are not errors, because
    /// they may be meant for a client in another program.</summary>
    private readonly IConfigurationProvider _usualVariables;

    /// <exception cref="ServerHostException">The JSON file is missing or is no JSON.</exception>
    public SettingsSources(CommandLine line)
    {
        _line = line;
        _file = line.SettingsFile;
        var section = _file is null ? null : ReadFile(_file, out _hasUndecodedBytes).GetSection(Section);
        _isFileEmpty = section is not null && !section.Exists();
        _root = new ConfigurationBuilder()
            .AddConfiguration(section ?? (IConfiguration)new ConfigurationBuilder().Build())
            .AddEnvironmentVariables(EnvironmentSettings.UsualPrefix)
            .AddEnvironmentVariables(EnvironmentSettings.Prefix)
            .AddInMemoryCollection(line.Settings)
            .Build();
        _usualVariables = _root.Providers.First(static one => one is EnvironmentVariablesConfigurationProvider);
    }

    /// <summary>Returns a setting's value and its origin, or null if it is not set.</summary>
    /// <exception cref="ServerHostException">The value is in the file, and is not UTF-8.</exception>
    public (string Value, string Origin)? Find(string path)
    {
        foreach (var provider in _root.Providers.Reverse())
        {
            if (provider.TryGet(path, out var value) && value is not null)
            {
                return Checked(provider, path, value);
            }
        }

        return null;
    }

    /// <summary>Returns the items of a list setting from the source with the highest priority, given as one string or
    /// as separate items.</summary>
    /// <param name="split">Splits one text into the items.</param>
    /// <exception cref="ServerHostException">A value is in the file, and is not UTF-8.</exception>
    public IReadOnlyList<(string Value, string Origin)>? FindList(
        string path, Func<string, IEnumerable<string>> split)
    {
        foreach (var provider in _root.Providers.Reverse())
        {
            if (provider.TryGet(path, out var text) && text is { Length: > 0 })
            {
                var origin = Checked(provider, path, text).Origin;
                return [.. split(text).Select(item => (item, origin))];
            }

            var items = provider.GetChildKeys([], path).Distinct().Select(name => $"{path}:{name}").ToList();
            if (items.Count > 0)
            {
                return [.. items.Select(item => Checked(provider, item, Value(provider, item)))];
            }
        }

        return null;
    }

    /// <summary>Returns every setting that was set, with its origin. Environment variables outside any section are
    /// skipped, because they may belong to another program.</summary>
    /// <param name="isSection">Whether a name is that of a section.</param>
    public IEnumerable<(string Path, string Origin)> All(Func<string, bool> isSection) =>
        from provider in _root.Providers
        where provider != _usualVariables
        from path in Leaves(provider, null)
        where path.Contains(':') || isSection(path) || provider is not EnvironmentVariablesConfigurationProvider
        select (path, OriginOf(provider, path));

    private static IEnumerable<string> Leaves(IConfigurationProvider provider, string? parent)
    {
        foreach (var name in provider.GetChildKeys([], parent).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var path = parent is null ? name : $"{parent}:{name}";
            if (provider.TryGet(path, out var value) && value is not null)
            {
                yield return path;
            }

            foreach (var leaf in Leaves(provider, path))
            {
                yield return leaf;
            }
        }
    }

    private static string Value(IConfigurationProvider provider, string path) =>
        provider.TryGet(path, out var value) ? value ?? "" : "";

    /// <summary>Validates a value's encoding. Only values in use are checked: comments and other programs' sections may
    /// be in any code page.</summary>
    private (string Value, string Origin) Checked(IConfigurationProvider provider, string path, string value)
    {
        var origin = OriginOf(provider, path);
        return _hasUndecodedBytes && provider is ChainedConfigurationProvider && SettingChecks.HasUndecodedBytes(value)
            ? throw Refuse($"{origin} is not UTF-8; save the file as UTF-8.")
            : (value, origin);
    }

    private string OriginOf(IConfigurationProvider provider, string path) => provider switch
    {
        MemoryConfigurationProvider => _line.OriginOf(path),
        EnvironmentVariablesConfigurationProvider =>
            EnvironmentSettings.NameOf(
                provider == _usualVariables ? EnvironmentSettings.UsualPrefix : EnvironmentSettings.Prefix, path),
        _ => $"{Section}:{path} in {Path.GetFileName(_file)}",
    };

    /// <summary>Returns a warning if a settings file in the working directory is not read, or if the named file has no
    /// settings; otherwise null.</summary>
    public string? Overlooked()
    {
        if (_file is not null)
        {
            return _isFileEmpty
                ? $"{Path.GetFileName(_file)} has no settings in a section {Section}, and nothing else in it is read."
                : null;
        }

        try
        {
            var full = Path.GetFullPath(UsualFile);
            return File.Exists(full)
                && new ConfigurationBuilder().AddJsonFile(full).Build().GetSection(Section).Exists()
                ? $"{UsualFile} in the working directory is not read; {CommandLine.SettingsFlag} {UsualFile} reads it."
                : null;
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static IConfigurationRoot ReadFile(string file, out bool hasUndecodedBytes)
    {
        try
        {
            var text = File.ReadAllText(file);
            hasUndecodedBytes = SettingChecks.HasUndecodedBytes(text);
            return new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(text))).Build();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var why = Path.Exists(file) ? "cannot be read" : "does not exist";
            throw Refuse($"{CommandLine.SettingsFlag} names '{file}', which {why}.");
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException)
        {
            throw Refuse(
                $"{Path.GetFileName(file)} is not a JSON file of settings: {error.GetBaseException().Message}");
        }
    }

    private static ServerHostException Refuse(string why) => new(why, ServerHostException.UsageExitCode);
}
