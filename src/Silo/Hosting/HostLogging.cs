using LockActors.Silo.Settings;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace LockActors.Silo.Hosting;

/// <summary>The log of a server: on standard error, one line an event, with its time.</summary>
internal static class HostLogging
{
    /// <summary>ISO 8601, in UTC.</summary>
    public const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    /// <summary>What is logged, and where to.</summary>
    public static void Add(ILoggingBuilder logging, LogFormat format)
    {
        var mute = new LogSuppressor();
        logging.Services.AddSingleton(mute);
        logging.Services.AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>>(mute);
        logging.Services.AddSingleton<IPostConfigureOptions<LoggerFilterOptions>>(mute);
        logging.AddFilter("Microsoft", LogLevel.Warning);

        // Its keys are for sessions alone, which live in memory, or in the folder that Auth:SessionKeys names. It warns
        // all the same that the ones on disk, which it makes and this server does not use, are not encrypted.
        logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);

        // At each login it warns that it forbids caching, which every answer of this server does.
        logging.AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.Error);

        // A start that fails is told in one line by ServerHost; a check that fails, by ServerLog.NotReady.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);
        logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);
        AddConsole(logging, format);
    }

    /// <summary>Where the log goes, and how its lines look.</summary>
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

    /// <summary>Variables of .NET (<c>Logging__Console__FormatterOptions__...</c>) may ask for another one.</summary>
    private static void SetTime(ConsoleFormatterOptions options)
    {
        if (options.TimestampFormat is null)
        {
            options.TimestampFormat = options is JsonConsoleFormatterOptions ? TimeFormat : $"{TimeFormat} ";
            options.UseUtcTimestamp = true;
        }
    }
}
