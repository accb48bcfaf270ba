using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>The one package is enough, and what the README and other pages show compiles as it stands.</summary>
[Collection(PackedCollection.Name)]
public sealed class ApplicationTests(Packed packed)
{
    private const string Hosting = "Microsoft.Extensions.Hosting 10.0.0";
    private const string Package = "LockActors";
    private const string Alone = "Alone";
    private const string WithoutTheLock = "WithoutTheLock";

    /// <summary>Both kinds of project have usings of their own. <see cref="ReadmeSiloTests"/> has the first
    /// program.</summary>
    private static readonly Application[] Readme =
    [
        .. Source.CSharpBlocks().Skip(1).Index().SelectMany(static block => new[]
        {
            Application.With(block.Item, $"Readme{block.Index}.Plain", Application.Plain, Hosting, Package),
            Application.With(block.Item, $"Readme{block.Index}.Worker", Application.Worker, Hosting, Package),
        }),
    ];

    internal static IEnumerable<Application> Applications { get; } =
    [
        .. Readme,
        ReadmeSiloTests.Application,
        OrleansTutorialTests.Application,
        OrleansTutorialTests.WithRouting,
        .. Pages.Applications,
        Application.With(
            """
            using LockActors.Contracts;

            Func<ILockGrain, Task> work = async grain => await grain.AcquireAsync(new() { Wait = TimeSpan.MaxValue });
            """,
            WithoutTheLock, Application.Plain, Package),
        Application.With(
            """
            using LockActors.Client;
            using Microsoft.Extensions.DependencyInjection;

            var services = new ServiceCollection();
            services.AddLockClient("far").UseHttp("http://127.0.0.1:8080");
            services.AddLockClient("near").UseLocal();
            var near = services.BuildServiceProvider().GetRequiredKeyedService<ILockClient>("near");
            await using (var handle = await near.AcquireAsync("orders/42"))
            {
                Console.WriteLine($"{handle.Key} is held");
            }

            services.AddLockClient().UseOrleans();
            """,
            Alone, Application.Plain, Package),
    ];

    [Fact]
    public void Readme_AsItStands_Compiles()
    {
        Assert.NotEmpty(Readme);
        Assert.All(Readme, application => packed.Built(application.Name));
    }

    [Fact]
    public void Pages_AsTheyStand_Compile() =>
        Assert.All(Pages.Applications, application => packed.Built(application.Name));

    [Fact]
    public void Package_WhenAnAcquireWouldGoOnWithoutTheLock_FailsTheBuild() =>
        Assert.Contains("LOCKACTORS001", Assert.Single(packed.ComplaintsAbout(WithoutTheLock).Distinct()));

    [Fact]
    public async Task Package_Alone_HasEveryTransport()
    {
        using var application = Dotnet.Start(packed.NewFolder(), packed.Built(Alone));
        await application.Process.WaitForExitAsync().Soon();

        // The application lacks Orleans itself.
        Assert.NotEqual(0, application.Process.ExitCode);
        Assert.Contains(application.Lines, static line => line == "orders/42 is held");
        Assert.Contains(
            application.Lines,
            static line => line.Contains("add the package Microsoft.Orleans.Client", StringComparison.Ordinal));
    }
}
