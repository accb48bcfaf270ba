using Microsoft.Extensions.Configuration;

namespace LockActors.Jobs;

/// <summary>Reads the schedule and options of a job from a configuration section. It does not use the binder, which
/// ignores misspelled settings.</summary>
internal static class JobSettingsReader
{
    private const string Schedule = "Schedule";

    private static readonly Dictionary<string, Func<LockedJobOptions, string, LockedJobOptions>> Readers =
        new(StringComparer.OrdinalIgnoreCase)
        {
            [Schedule] = static (options, _) => options,
            ["Enabled"] = static (options, text) => options with { Enabled = FlagOf(text) },
            ["TimeZone"] = static (options, text) => options with { TimeZoneId = text },
            ["MisfireThreshold"] = static (options, text) => options with { MisfireThreshold = SpanOf(text) },
            ["MinHold"] = static (options, text) => options with { MinHold = SpanOf(text) },
            ["MaxHold"] = static (options, text) => options with { MaxHold = SpanOf(text) },
            ["RerunIfInterrupted"] = static (options, text) => options with { RerunIfInterrupted = FlagOf(text) },
            ["Name"] = static (options, text) => options with { Name = text },
            ["Client"] = static (options, text) => options with { Client = text },
        };

    /// <exception cref="ArgumentException">A setting is missing, unknown or wrong; the message has its path.
    /// </exception>
    public static (JobSchedule Schedule, LockedJobOptions Options) Read(IConfiguration section)
    {
        var options = new LockedJobOptions();
        foreach (var setting in section.GetChildren())
        {
            if (!Readers.TryGetValue(setting.Key, out var read))
            {
                throw new ArgumentException(
                    $"{setting.Path} is not a job setting. The settings are {string.Join(", ", Readers.Keys)}.");
            }

            options = string.IsNullOrEmpty(setting.Value) ? options : At(setting, text => read(options, text));
        }

        var schedule = section.GetSection(Schedule);
        return string.IsNullOrWhiteSpace(schedule.Value)
            ? throw new ArgumentException($"{schedule.Path} is missing: a cron expression, or an interval (00:05:00).")
            : (At(schedule, text => ScheduleOf(text, options.TimeZone)), options);
    }

    private static T At<T>(IConfigurationSection setting, Func<string, T> read)
    {
        try
        {
            return read(setting.Value!.Trim());
        }
        catch (ArgumentException error)
        {
            throw new ArgumentException($"{setting.Path}: {error.Message}", error);
        }
    }

    private static JobSchedule ScheduleOf(string text, TimeZoneInfo zone) =>
        text[0] != '@' && !text.AsSpan().ContainsAny(' ', '\t')
            ? new IntervalSchedule(SpanOf(text), zone)
            : new CronSchedule(text, zone);

    private static bool FlagOf(string text) => bool.TryParse(text, out var flag)
        ? flag
        : throw new ArgumentException($"'{DisplayText.Name(text)}' must be true or false.");

    /// <summary>Refuses the ambiguous forms: a schedule of <c>05:00</c> looks like a time of day.</summary>
    private static TimeSpan SpanOf(string text) => DurationText.Parse(text, DurationForms.Unambiguous)
        ?? throw new ArgumentException($"'{DisplayText.Name(text)}' must be a time such as 5m or 00:05:00, "
            + "or 1d or 1.00:00:00 with days.");
}
