using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>The shop of the Orleans tutorial compiles, and answers what the page shows.</summary>
[Collection(PackedCollection.Name)]
public sealed class OrleansTutorialTests(Packed packed) : IDisposable
{
    private const string Page = "docs/start/TUTORIAL-ORLEANS.md";
    private const string Listening = "      Now listening on: ";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    internal static Application Application { get; } = new("Lamps", Application.Web, Source.PackagesOf(Page))
    {
        Files = Source.BlocksOf(Page).Index()
            .ToDictionary(static block => $"Block{block.Index}.cs", static block => block.Item),
    };

    /// <summary>The same code in an application that calls <c>UseRouting</c>, as most MVC applications do.</summary>
    internal static Application WithRouting { get; } = Application with
    {
        Name = "RoutedLamps",
        Files = Application.Files.ToDictionary(
            static file => file.Key,
            static file => file.Value.Replace(".Build();", ".Build(); app.UseRouting();", StringComparison.Ordinal)),
    };

    public void Dispose() => _http.Dispose();

    [Fact]
    public void Shop_AsItStands_Compiles() => packed.Built(Application.Name);

    [RedisFact]
    public async Task Dashboard_InAnApplicationWithUseRouting_IsServedAfterTheLogin()
    {
        await using var redis = await RedisServer.StartAsync();
        using var silo = Start(redis, WithRouting);
        var dashboard = $"{await silo.HearAsync(Listening)}/locks/";

        using var refused = await _http.GetAsync($"{dashboard}v1/session");

        Assert.Equal(401, (int)refused.StatusCode);
        Assert.Contains("<html", await _http.GetStringAsync(dashboard));
        Assert.Contains("\"Ann\",\"role\":\"admin\"", await _http.GetStringAsync($"{dashboard}v1/session"));
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Orders_ThroughAKilledSiloAndAStall_AreAnsweredAsThePageShows()
    {
        await using var redis = await RedisServer.StartAsync();
        using var survivor = Start(redis, Application);
        var first = await survivor.HearAsync(Listening);
        using var victim = Start(redis, Application);
        var second = await victim.HearAsync(Listening);
        await _http.GetStringAsync($"{first}/locks/");

        var slow = OrderAsync(first, "1?seconds=15");
        await ShowsAsync(first, "order/1");
        var queued = await OrderAsync(second, "2");

        var killed = OrderAsync(second, "3?seconds=20");
        await ShowsAsync(first, "order/3");
        var waiting = OrderAsync(first, "4");
        await ShowsAsync(first, "order/4");
        victim.Process.Kill();
        await Assert.ThrowsAsync<HttpRequestException>(() => killed);
        var survived = await waiting;

        var stalled = OrderAsync(first, "5?seconds=20&stall=true");
        await ShowsAsync(first, "order/5");
        string[] answers = [await slow, queued, survived, await OrderAsync(first, "6"), await stalled];

        var lines = await File.ReadAllLinesAsync(Path.Combine(Source.Root, Page));
        Assert.Equal(lines.Where(static line => line.Split(' ') is ["Order", _, "is", ..]), answers);
    }

    private ChildProcess Start(RedisServer redis, Application application)
    {
        var folder = packed.NewFolder();
        var settings = File.ReadAllText(Path.Combine(Source.Root, Page)).Split("```json")[1].Split("```")[0];
        File.WriteAllText(Path.Combine(folder, "appsettings.json"), settings);
        return Dotnet.Start(
            folder, packed.Built(application.Name), "--urls", "http://127.0.0.1:0", "--environment", "Development",
            "--SiloPort", $"{FreePorts.Find(1)[0]}",
            "--ConnectionStrings:Redis", $"{redis.EndPoint},{PatientRedis.Words}");
    }

    private async Task<string> OrderAsync(string silo, string order)
    {
        // HttpClient repeats a request without a body if its connection breaks, and may then reach the dying silo.
        using var body = new StringContent("");
        using var response = await _http.PostAsync($"{silo}/orders/{order}", body);
        return (await response.Content.ReadAsStringAsync()).TrimEnd();
    }

    private Task ShowsAsync(string silo, string grain) => Poll.UntilAsync(
        async () => (await _http.GetStringAsync($"{silo}/locks/v1/locks/stock%2Flamp"))
            .Contains(grain, StringComparison.Ordinal),
        $"{grain} at the lock",
        ChildProcess.Patience);
}
