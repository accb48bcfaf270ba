using System.Net.Sockets;
using LockActors.Server;
using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;
using Microsoft.AspNetCore.Connections;

namespace LockActors.Silo.Hosting;

/// <summary>Runs the server: reads the settings, prints the address that it listens on, explains startup errors, and
/// shuts down gracefully on SIGINT and SIGTERM.</summary>
internal static class ServerHost
{
    private const int MaxStarts = 10;

    /// <summary>How long the host may keep running after the drain timeout.</summary>
    private static readonly TimeSpan LongestEnd = TimeSpan.FromSeconds(2);

    /// <summary>Runs the server until it is stopped.</summary>
    /// <returns>The exit code; 0 after a graceful shutdown.</returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        var notices = new ConsoleNotices();
        try
        {
            if (CommandLine.Read(args) is not { } line)
            {
                return 0;
            }

            var sources = new SettingsSources(line);
            var errors = SettingsBinder.Bind(sources, out var settings);
            notices.Format = settings.Log.Format;
            if (errors.Count > 0)
            {
                return notices.Fail(errors, ServerHostException.UsageExitCode);
            }

            if (sources.Overlooked() is { } overlooked)
            {
                notices.Warn(overlooked);
            }

            foreach (var warning in SettingsBinder.Warnings(sources))
            {
                notices.Warn(warning);
            }

            var app = await StartAsync(settings, () => BuildSilo(settings), failure => SiloComposition.LostItsPorts(
                failure, settings.Silo)).ConfigureAwait(false);
            return await ServeAsync(settings, app, notices).ConfigureAwait(false);
        }
        catch (ServerHostException failure)
        {
            return notices.Fail([failure.Message], failure.ExitCode);
        }
    }

    /// <summary>Builds a lock server without starting it.</summary>
    /// <param name="compose">Registers the <see cref="ILockService"/> and its dependencies.</param>
    public static WebApplication Build(ServerSettings settings, Action<WebApplicationBuilder> compose)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(compose);
        var builder = WebApplication.CreateSlimBuilder();
        KestrelEndpoints.KeepToSettings(builder);
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => KestrelEndpoints.Listen(kestrel, settings.Http));
        HostLogging.Add(builder.Logging, settings.Log.Format);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = settings.Drain.Timeout);
        builder.Services.AddSingleton(settings);
        if (settings.Audit.File is { Length: > 0 } audit)
        {
            var notices = new ConsoleNotices { Format = settings.Log.Format };
            builder.Services.AddSingleton(
                provider => new AuditFile(audit, provider.GetRequiredService<TimeProvider>(), notices));
            builder.Services.AddSingleton<ILoggerProvider>(
                static provider => provider.GetRequiredService<AuditFile>());
            builder.Services.AddHostedService<AuditFileReopener>();
        }

        if (settings.Http.Tls.IsOn)
        {
            builder.Services.AddSingleton(
                provider => ActivatorUtilities.CreateInstance<ServerCertificate>(provider, settings.Http.Tls));
        }

        if (settings.Http.Tls.IsOn || settings.Silo.Tls.IsOn)
        {
            builder.Services.AddHostedService<CertificateWatch>();
        }

        builder.Services.AddSingleton<DrainState>();
        builder.Services.AddHealthChecks().AddCheck<DrainHealthCheck>(
            LockServerHealthChecks.Draining, tags: [LockServerHealthChecks.Tag]);
        builder.Services.AddSingleton<IHostLifetime, DrainLifetime>();
        builder.Services.AddLockServer(server =>
        {
            server.MaxHold = settings.Http.MaxHold;
            server.ReadyTimeout = settings.Http.ReadyTimeout;
            server.Keys = settings.Auth.Entries;
            server.Open = settings.Auth.Open;
            server.Limits = settings.Limits;
            server.AllowedOrigins = settings.Http.AllowedOrigins;
            server.SessionTime = settings.Auth.SessionTime;
            server.LoginsPerMinute = settings.Http.LoginsPerMinute;
        });
        HttpPipeline.AddServices(builder.Services, settings);
        compose(builder);
        var app = builder.Build();
        HttpPipeline.Use(app, settings);
        app.MapLockServer();
        app.MapLockServerFallback();
        return app;
    }

    /// <summary>Builds a server and starts it.</summary>
    /// <param name="startsAgain">Whether to build and start it again after this failure; at most ten starts.</param>
    public static async Task<WebApplication> StartAsync(
        ServerSettings settings, Func<WebApplication> build, Func<Exception, bool> startsAgain)
    {
        RequirePort(settings);
        for (var starts = 1; ; starts++)
        {
            var app = build();
            try
            {
                await app.StartAsync().ConfigureAwait(false);
                return app;
            }
            catch (Exception failure)
            {
                app.Services.GetRequiredService<LogSuppressor>().Mute();
                await app.DisposeAsync().ConfigureAwait(false);
                if (starts == MaxStarts || !startsAgain(failure))
                {
                    throw failure as ServerHostException ?? Explain(settings, failure);
                }
            }
        }
    }

    private static WebApplication BuildSilo(ServerSettings settings)
    {
        var app = Build(settings, builder => SiloComposition.Compose(builder, settings));
        SiloComposition.MapPages(app);
        return app;
    }

    private static async Task<int> ServeAsync(ServerSettings settings, WebApplication app, ConsoleNotices notices)
    {
        var time = app.Services.GetRequiredService<TimeProvider>();
        var stops = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (app.ConfigureAwait(false))
        {
            using var registration = app.Lifetime.ApplicationStopping.Register(
                () => stops.TrySetResult(time.GetTimestamp()));
            Console.WriteLine($"LockActors (silo) listening on {app.Urls.First()}");
            var stopped = app.WaitForShutdownAsync();
            var stopBegan = await stops.Task.ConfigureAwait(false);
            await stopped.WaitAsync(settings.Drain.Timeout + LongestEnd, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var cutOff = new ServerHostException(
                $"the drain was cut off after {settings.Drain.Timeout.TotalSeconds:0.#} s (Drain:Timeout).",
                ServerHostException.DrainCutExitCode);
            if (!stopped.IsCompleted)
            {
                // Orleans ignores the shutdown timeout while the membership table is unreachable, and so does its
                // disposal.
                Environment.Exit(notices.Fail([cutOff.Message], cutOff.ExitCode));
            }

            await stopped.ConfigureAwait(false);
            if (time.GetElapsedTime(stopBegan) >= settings.Drain.Timeout)
            {
                throw cutOff;
            }
        }

        return 0;
    }

    /// <summary>Fails early if the HTTP port is unavailable. HTTP starts last, and a server that cannot listen must not
    /// join a cluster first.</summary>
    private static void RequirePort(ServerSettings settings)
    {
        using var listener = new TcpListener(settings.Http.Address, settings.Http.Port);
        try
        {
            listener.Start();
        }
        catch (SocketException failure)
        {
            throw Explain(settings, failure);
        }
    }

    private static ServerHostException Explain(ServerSettings settings, Exception failure) =>
        SiloComposition.Explain(failure, settings.Silo) ?? new(WhyNotStarted(settings.Http, failure)
            ?? $"did not start: {failure.GetBaseException().Message.Split('\n', 2)[0]}");

    private static string? WhyNotStarted(HttpSettings http, Exception failure) => failure switch
    {
        IOException { InnerException: AddressInUseException }
            or SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } =>
            $"port {http.Port} on {http.Address} is in use; choose another with --port N.",
        SocketException { SocketErrorCode: SocketError.AccessDenied } =>
            $"port {http.Port} on {http.Address} is not allowed for this user; choose another with --port N.",
        SocketException { SocketErrorCode: SocketError.AddressNotAvailable } =>
            $"{http.Address} (Http:Address) is not an address of this machine.",
        _ => null,
    };
}
