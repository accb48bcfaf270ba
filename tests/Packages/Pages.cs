namespace LockActors.Packages;

/// <summary>The C# blocks of the manual, as one application for each group of pages that need the same
/// packages.</summary>
internal static class Pages
{
    /// <summary>The database context that the blocks on fencing use.</summary>
    private const string Shop =
        """
        using Microsoft.EntityFrameworkCore;

        internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
        {
            public DbSet<Order> Orders => Set<Order>();
        }

        internal sealed class Order
        {
            public int Id { get; set; }

            public string State { get; set; } = "";
        }
        """;

    private static readonly string[] MigrationPages = ["start/MIGRATING"];
    private static readonly string[] ServerPages = ["develop/ASPIRE", "develop/EMBEDDING", "operate/SECURITY"];
    private static readonly string[] Tutorials = ["start/TUTORIAL-JOB", "start/TUTORIAL-ORLEANS"];
    private static readonly string Folder = Path.Combine(Source.Root, "docs");

    /// <summary>All other pages, so that a new page is compiled too. The tutorials have their own tests.</summary>
    private static readonly string[] ClientPages =
    [
        .. Directory.GetFiles(Folder, "*.md", SearchOption.AllDirectories)
            .Select(static path => Path.ChangeExtension(Path.GetRelativePath(Folder, path), null).Replace('\\', '/'))
            .Except([.. MigrationPages, .. ServerPages, .. Tutorials]).Order(StringComparer.Ordinal),
    ];

    public static IReadOnlyList<Application> Applications { get; } =
    [
        Of(
            "Client",
            [.. BlocksOf(ClientPages).Where(static block => !IsOrleansClient(block)), .. Source.ReadmeFragments()],
            "ILockClient locks, IServiceCollection services, IConfiguration configuration, DbConnection connection, "
                + "IDbContextFactory<Shop> factory, string postgres, IHostApplicationBuilder builder, string redis, "
                + "IGrainFactory grains",
            [
                "System.Data.Common", "LockActors.Client.Http", "LockActors.Contracts", "LockActors.Fencing",
                "LockActors.Redis", "Microsoft.EntityFrameworkCore", "StackExchange.Redis",
            ],
            "LockActors", "LockActors.EntityFrameworkCore", "LockActors.Grains", "LockActors.Redis.Recipes",
            "LockActors.Sqlite",
            "LockActors.Jobs", "LockActors.TestingHost", "Microsoft.Orleans.Server 10.4.2",
            "Microsoft.Orleans.Clustering.Redis 10.4.2", "Npgsql.EntityFrameworkCore.PostgreSQL 10.0.3",
            "Microsoft.Extensions.TimeProvider.Testing 10.0.0", "xunit 2.9.3", "NSubstitute 5.3.0"),
        Of(
            "OrleansClient",
            [BlocksOf(ClientPages).Single(IsOrleansClient)],
            "",
            [],
            "LockActors", "Microsoft.Orleans.Client 10.4.2", "Microsoft.Orleans.Clustering.Redis 10.4.2"),
        Of(
            "Migration",
            BlocksOf(MigrationPages),
            "IServiceCollection services",
            ["Medallion.Threading", "Medallion.Threading.Redis", "StackExchange.Redis"],
            "LockActors", "LockActors.DistributedLock", "DistributedLock.Redis 1.1.1"),
        Of(
            "Server",
            BlocksOf(ServerPages),
            "WebApplicationBuilder builder, WebApplication app, X509Certificate2 certificate, "
                + "Func<X509Certificate2?, bool> IsOfOurAuthority",
            ["System.Security.Cryptography.X509Certificates", "Orleans.Configuration", "Orleans.Connections.Security"],
            "LockActors", "LockActors.Aspire.Client", "LockActors.Server", "Microsoft.Orleans.Client 10.4.2",
            "Microsoft.Orleans.Clustering.Redis 10.4.2", "Microsoft.Orleans.Connections.Security 10.4.2"),
    ];

    /// <summary>The Orleans client of the guide is a whole program, with only the packages that its page adds.
    /// </summary>
    private static bool IsOrleansClient(string block) =>
        Source.IsFile(block) && block.Contains("UseOrleansClient", StringComparison.Ordinal);

    private static IEnumerable<string> BlocksOf(string[] pages) =>
        pages.SelectMany(static page => Source.BlocksOf($"docs/{page}.md"));

    /// <summary>A block that begins with a using is a file as it stands; any other one is what a method does.</summary>
    private static Application Of(
        string name, IEnumerable<string> shown, string parameters, string[] usings, params string[] packages)
    {
        // An app host has an SDK of its own; AspireTests compile one, and SchedulerTests what needs a scheduler.
        var blocks = shown
            .Where(static block => !block.Contains("Projects.", StringComparison.Ordinal))
            .Where(static block => !SchedulerTests.IsRecipe(block)).ToList();
        var files = blocks.Index().ToDictionary(
            static block => $"Block{block.Index}.cs",
            block => Source.IsFile(block.Item)
                ? block.Item
                : Method(block.Index, block.Item, parameters, usings));
        if (blocks.TrueForAll(static block => !block.Contains("app.Run();", StringComparison.Ordinal)))
        {
            files.Add("Program.cs", "return;");
        }

        files.Add("Shop.cs", parameters.Contains(nameof(Shop), StringComparison.Ordinal) ? Shop : "");
        return new Application($"Page.{name}", Application.Web, packages) { Files = files };
    }

    internal static string Method(int index, string block, string parameters, string[] usings) =>
        $$"""
        using LockActors;
        using LockActors.Client;
        {{string.Concat(usings.Select(static name => $"using {name};\n"))}}
        internal static class Block{{index}}
        {
            internal static async Task RunAsync({{parameters}})
            {
                await Task.CompletedTask;
                {{block}}
            }

            internal static Task ReadAsync() => Task.CompletedTask;

            internal static Task WorkAsync(FencingToken token, CancellationToken cancellationToken) =>
                Task.Delay((int)(token.Value % 2), cancellationToken);
        }
        """;
}
