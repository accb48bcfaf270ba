using LockActors.Silo.Settings;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace LockActors.Silo.Hosting;

/// <summary>Configures the server's log: standard error, one timestamped line for each event.</summary>
internal static class HostLogging
{
    /// <summary>ISO 8601, in UTC.</summary>
    public const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    /// <summary>Configures log filters and the console output.</summary>
    public static void Add(ILoggingBuilder logging, LogFormat format)
    {
        var mute = new LogSuppressor();
        logging.Services.AddSingleton(mute);
        logging.Services.AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>>(mute);
        logging.Services.AddSingleton<IPostConfigureOptions<LoggerFilterOptions>>(mute);
        logging.AddFilter("Microsoft", LogLevel.Warning);

        // Data protection keys are only used for sessions, and are kept in memory or in Auth:SessionKeys. It still
        // warns about unencrypted keys on disk, which it creates and this server does not use.
        logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);

        // At each login it warns that it disables caching, which every response of this server does anyway.
        logging.AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.Error);

        // ServerHost reports a failed start in one line, and ServerLog.NotReady reports a failing check.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);
        logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);
        AddConsole(logging, format);
    }

    /// <summary>Configures the console logger and its format.</summary>
    public static void AddConsole(ILoggingBuilder logging, LogFormat format)
    {
        if (format == LogFormat.Json)
        {
            logging.AddJsonConsole();
        }
        else
        {
            logging.AddSimpleConsole(static text => text.SingleLine = true);
        }

        // Standard output is for the one line that says where the server listens.
        logging.Services.Configure<ConsoleLoggerOptions>(
            static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        logging.Services.PostConfigure<SimpleConsoleFormatterOptions>(SetTime);
        logging.Services.PostConfigure<JsonConsoleFormatterOptions>(SetTime);
    }

    /// <summary>Sets the timestamp format, unless <c>Logging__Console__FormatterOptions__...</c> has set one.</summary>
    private static void SetTime(ConsoleFormatterOptions options)
    {
        if (options.TimestampFormat is null)
        {
            options.TimestampFormat = options is JsonConsoleFormatterOptions ? TimeFormat : $"{TimeFormat} ";
            options.UseUtcTimestamp = true;
        }
    }
}
