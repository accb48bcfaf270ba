using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace LockActors.Silo;

/// <summary>Configures OpenTelemetry. It collects metrics for <c>/metrics</c> from process start, and exports metrics,
/// traces and logs if the standard variables such as <c>OTEL_EXPORTER_OTLP_ENDPOINT</c> name a collector.</summary>
internal static class TelemetrySetup
{
    /// <summary>The cardinality limit of each instrument. The SDK preallocates that many tag sets, and Orleans has many
    /// instruments, few of which need more. Any excess is counted as <c>otel_metric_overflow</c>.</summary>
    public const int MaxTagSets = 200;

    /// <summary>The cardinality limit for metrics with a family tag: 350 families, with modes and reasons.</summary>
    private const int MaxTagSetsWithFamilies = 4_000;

    private static readonly string[] WithFamilies =
        ["lockactors.grants", "lockactors.wait.duration", "lockactors.lease.duration", "lockactors.requests.failed"];

    private static readonly string[] Meters =
    [
        "Microsoft.Orleans", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Server.Kestrel",
        "Microsoft.AspNetCore.RateLimiting", "System.Runtime",
    ];

    private static readonly string[] Sources =
        ["Microsoft.AspNetCore", "Microsoft.Orleans.Runtime", "Microsoft.Orleans.Application"];

    public static void Add(WebApplicationBuilder builder)
    {
        var isAsked = IsAsked();
        var telemetry = builder.Services.AddOpenTelemetry()

            // OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES take precedence.
            .ConfigureResource(static resource => resource.AddService("lockactors").AddEnvironmentVariableDetector())
            .WithMetrics(metrics => AddMetrics(metrics, isAsked && IsExported("METRICS")));
        if (isAsked && IsExported("TRACES"))
        {
            telemetry.WithTracing(static traces =>
                traces.AddLockActorsInstrumentation().AddSource(Sources).AddOtlpExporter());
        }

        if (isAsked && IsExported("LOGS"))
        {
            telemetry.WithLogging(
                static logs => logs.AddOtlpExporter(), static options => options.IncludeFormattedMessage = true);
        }
    }

    internal static void AddMetrics(MeterProviderBuilder metrics, bool sends)
    {
        metrics.AddLockActorsInstrumentation().AddMeter(Meters)
            .AddView(static instrument => new MetricStreamConfiguration
            {
                CardinalityLimit = WithFamilies.Contains(instrument.Name) ? MaxTagSetsWithFamilies : MaxTagSets,
            })
            .AddPrometheusExporter(static text => text.ScopeInfoEnabled = false);
        if (sends)
        {
            metrics.AddOtlpExporter();
        }
    }

    /// <summary>Whether the environment allows the export of metrics, traces or logs. The SDK does not read this
    /// standard variable itself.</summary>
    private static bool IsExported(string signal) =>
        Environment.GetEnvironmentVariable($"OTEL_{signal}_EXPORTER")?.Trim() != "none";

    private static bool IsAsked() => new[] { "", "TRACES_", "METRICS_", "LOGS_" }.Any(static signal =>
        !string.IsNullOrEmpty(Environment.GetEnvironmentVariable($"OTEL_EXPORTER_OTLP_{signal}ENDPOINT")));
}
