using System.Diagnostics;
using System.Net;

namespace LockActors.TestKit;

/// <summary>A real nginx on a free loopback port, in front of a server.</summary>
public sealed class NginxServer : IAsyncDisposable
{
    private static readonly string? Program =
        Executables.Find("nginx") ?? (File.Exists("/usr/sbin/nginx") ? "/usr/sbin/nginx" : null);

    private readonly string _folder = Directory.CreateTempSubdirectory("lockactors-nginx-").FullName;
    private ChildProcess? _process;

    private NginxServer(Uri address) => Address = address;

    /// <summary>Why tests with nginx are skipped; null when they run.</summary>
    public static string? WhyMissing => Program is null ? "nginx is neither on PATH nor in /usr/sbin" : null;

    /// <summary>Where the server stands for clients of the proxy.</summary>
    public Uri Address { get; }

    /// <summary>Starts one that passes <c>/locks/</c> on to the root of a server, as its manual shows it.</summary>
    /// <param name="server">The server behind it.</param>
    /// <param name="more">More directives for the location, each with its semicolon.</param>
    public static Task<NginxServer> StartAsync(Uri server, string more = "") => StartAsync(
        "http", "/locks/", port => $$"""
        server {
          listen 127.0.0.1:{{port}};
          location /locks/ {
            proxy_pass http://{{server.Authority}}/;
            {{more}}
          }
        }
        """);

    /// <summary>Starts it and waits until it listens.</summary>
    /// <param name="scheme">How clients speak to it.</param>
    /// <param name="path">Below which path it serves.</param>
    /// <param name="blockOf">The block <c>server</c> for a port.</param>
    public static async Task<NginxServer> StartAsync(string scheme, string path, Func<int, string> blockOf)
    {
        var port = FreePorts.Find(1)[0];
        var nginx = new NginxServer(new Uri($"{scheme}://{IPAddress.Loopback}:{port}{path}"));
        var settings = Path.Combine(nginx._folder, "nginx.conf");
        await File.WriteAllTextAsync(settings, $$"""
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events { }
            http {
              access_log off;
              client_body_temp_path body;
              proxy_temp_path proxy;
              fastcgi_temp_path fastcgi;
              uwsgi_temp_path uwsgi;
              scgi_temp_path scgi;
              {{blockOf(port)}}
            }
            """);
        nginx._process = new ChildProcess(
            new ProcessStartInfo(Program!, ["-p", nginx._folder, "-c", settings, "-e", "stderr"])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
        await Poll.UntilAsync(
            () => nginx._process.HasEnded || !FreePorts.IsFree(port), $"nginx on port {port}", ChildProcess.Patience);
        return nginx._process.HasEnded
            ? throw new InvalidOperationException(string.Join('\n', nginx._process.Lines))
            : nginx;
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.KillAsync();
            _process.Dispose();
        }

        await Folders.DeleteAsync(_folder);
    }
}
