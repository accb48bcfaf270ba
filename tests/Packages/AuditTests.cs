using System.Net;
using System.Text;
using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>What a new advisory does to a clone of the repository, whose warnings are otherwise errors.</summary>
public sealed class AuditTests
{
    /// <summary>A dependency of these tests, so the restore needs no feed.</summary>
    private const string Package = "Xunit.SkippableFact";

    private const string Version = "1.4.13";

    [Theory]
    [InlineData("", 0, "warning")]
    [InlineData("true", 1, "error")]
    public async Task Restore_OfAPackageWithAdvisories_FailsOnlyInCi(string ci, int expectedCode, string level)
    {
        await using var folder = new TempFolder();
        using var listener = new HttpListener();
        var address = $"http://127.0.0.1:{FreePorts.Find(1)[0]}/";
        listener.Prefixes.Add(address);
        listener.Start();
        var serving = ServeAdvisoriesAsync(listener, address);
        await WriteProjectAsync(folder, address);

        var (code, output) = await Dotnet.RunProgramAsync(
            folder.PathOf(""), "env", $"CI={ci}", $"NUGET_HTTP_CACHE_PATH={folder.PathOf("cache")}",
            "dotnet", "restore", $"-p:ArtifactsPath={folder.PathOf("artifacts")}");
        listener.Stop();
        await serving;

        Assert.All(
            Enumerable.Range(1901, 4), id => Assert.Contains($"{level} NU{id}", output, StringComparison.Ordinal));
        Assert.True(code == expectedCode, output);
    }

    private static async Task WriteProjectAsync(TempFolder folder, string address)
    {
        await File.WriteAllTextAsync(folder.PathOf("Directory.Build.props"), $"""
            <Project><Import Project="{Source.Root}/Directory.Build.props" /></Project>
            """);
        await File.WriteAllTextAsync(folder.PathOf("Audited.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <ItemGroup><PackageReference Include="{Package}" Version="{Version}" /></ItemGroup>
            </Project>
            """);
        await File.WriteAllTextAsync(folder.PathOf("nuget.config"), $"""
            <configuration>
              <auditSources>
                <clear />
                <add key="advisories" value="{address}index.json" allowInsecureConnections="true" />
              </auditSources>
            </configuration>
            """);
    }

    /// <summary>Serves NuGet's vulnerability resource, with one advisory of each severity.</summary>
    private static async Task ServeAdvisoriesAsync(HttpListener listener, string address)
    {
        var advisories = Enumerable.Range(0, 4).Select(severity =>
            $$"""{ "url": "{{address}}{{severity}}", "severity": {{severity}}, "versions": "[{{Version}}]" }""");
        var files = new Dictionary<string, string>
        {
            ["/index.json"] = $$"""
                { "version": "3.0.0", "resources": [{ "@id": "{{address}}pages", "@type": "VulnerabilityInfo/6.7.0" }] }
                """,
            ["/pages"] = $$"""[{ "@name": "base", "@id": "{{address}}base", "@updated": "2026-01-01T00:00:00Z" }]""",
            ["/base"] = $$"""{ "{{Package.ToLowerInvariant()}}": [{{string.Join(',', advisories)}}] }""",
        };
        try
        {
            while (true)
            {
                var context = await listener.GetContextAsync();
                context.Response.Close(Encoding.UTF8.GetBytes(files[context.Request.RawUrl!]), willBlock: true);
            }
        }
        catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
        {
            // The test has stopped the listener.
        }
    }
}
