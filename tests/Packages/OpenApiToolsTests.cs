using System.Text.Json.Nodes;

namespace LockActors.Packages;

/// <summary>The lock server leaves the documents of an application's OpenAPI tools unchanged, and the tools that could
/// describe its API in release 3b28013e still can.</summary>
[Collection(PackedCollection.Name)]
public sealed class OpenApiToolsTests(Packed packed)
{
    private const string Name = "OpenApiTools";

    /// <summary>Runs without and then with the lock server, and saves the status and the text of each document.
    /// </summary>
    private const string Program =
        """
        foreach (var hasLocks in new[] { false, true })
        {
            var builder = WebApplication.CreateBuilder();
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            if (hasLocks)
            {
                builder.Services.AddLocalLockService();
                builder.Services.AddLockServer();
            }

            builder.Services.AddAuthorization();
            builder.Services.AddOpenApi();
            builder.Services.AddOpenApiDocument();
            builder.Services.AddSwaggerGen(options =>
            {
                options.SwaggerDoc("v1", new() { Title = "Shop", Version = "1" });
                options.SwaggerDoc("lockactors", new() { Title = "Locks", Version = "1" });
            });
            builder.Services.Configure<Microsoft.AspNetCore.OpenApi.OpenApiOptions>(
                "lockactors", options => options.OpenApiVersion = Microsoft.OpenApi.OpenApiSpecVersion.OpenApi3_0);

            await using var app = builder.Build();
            app.UseAuthorization();
            app.MapOpenApi("/microsoft/{documentName}.json");
            app.UseOpenApi(options => options.Path = "/nswag/{documentName}.json");
            app.MapSwagger("/swashbuckle/{documentName}.json");
            app.MapPost("/orders/{id}", (int id, Order order) => order).ProducesProblem(400);
            if (hasLocks)
            {
                app.MapGroup("/locks").MapLockServer();
            }

            await app.StartAsync();
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            http.DefaultRequestHeaders.Host = "localhost";
            foreach (var path in args)
            {
                using var response = await http.GetAsync($"{app.Urls.First()}/{path}.json");
                var text = await response.Content.ReadAsStringAsync();
                File.WriteAllText(
                    $"{path.Replace('/', '-')}-{hasLocks}",
                    response.IsSuccessStatusCode ? text : $"\"status {response.StatusCode}\"");
            }
        }

        internal sealed record Order(string Name, long Count, TimeSpan? Delay, DayOfWeek Day, string[] Notes);
        """;

    /// <summary>The compiler demands this of a program that gets Microsoft.AspNetCore.OpenApi only transitively.
    /// </summary>
    private const string Interceptors =
        """
        <Project>
          <PropertyGroup>
            <InterceptorsNamespaces>Microsoft.AspNetCore.OpenApi.Generated</InterceptorsNamespaces>
          </PropertyGroup>
        </Project>
        """;

    internal static Application Application { get; } = new(
        Name, Application.Web, "LockActors.Actors", "LockActors.Server", "NSwag.AspNetCore 14.7.1",
        "Swashbuckle.AspNetCore 10.3.1")
    {
        Files = new Dictionary<string, string> { ["Program.cs"] = Program, ["Directory.Build.targets"] = Interceptors },
    };

    [Fact]
    public async Task Documents_OfTheApplication_AreTheSameWithTheLockServer()
    {
        string[] tools = ["microsoft", "nswag", "swashbuckle"];

        var folder = await RunAsync([.. tools.Select(static tool => $"{tool}/v1")]);

        Assert.All(tools, tool =>
        {
            var alone = File.ReadAllText(Path.Combine(folder, $"{tool}-v1-False"));
            Assert.Contains("/orders/{id}", alone, StringComparison.Ordinal);
            Assert.Equal(alone, File.ReadAllText(Path.Combine(folder, $"{tool}-v1-True")));
        });
    }

    [Fact]
    public async Task Documents_NamedLockActors_DescribeTheLockServer()
    {
        var folder = await RunAsync("microsoft/lockactors", "swashbuckle/lockactors");

        var microsoft = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "microsoft-lockactors-True")))!;
        var swashbuckle = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "swashbuckle-lockactors-True")))!;
        Assert.StartsWith("3.0.", (string?)microsoft["openapi"], StringComparison.Ordinal);
        Assert.NotNull(microsoft["paths"]!["/locks/v1/locks/{key}/acquire"]);
        Assert.NotNull(swashbuckle["paths"]!["/locks/v1/locks/{key}/acquire"]);
    }

    private async Task<string> RunAsync(params string[] documents)
    {
        var folder = packed.NewFolder();
        await Dotnet.SucceedAsync(folder, [packed.Built(Name), .. documents]);
        return folder;
    }
}
