using System.Text.Json;
using System.Text.Json.Serialization;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>The values and exceptions of LockActors in grain calls and in grain state.</summary>
public sealed partial class SerializationTests(ApplicationSilo silo) : IClassFixture<ApplicationSilo>
{
    private static readonly AcquireOptions OfRelease06 = new()
    {
        Wait = TimeSpan.Zero,
        Ttl = TimeSpan.FromSeconds(2),
        Mode = LockMode.Semaphore,
        Limit = 5,
        Permits = 4,
        Holder = "ann",
        ReentrancyScope = ReentrancyScope.FromBits(new Guid("9e27e26f98068c3aff0ea8aefcceab1c")),
        Renewal = Renewal.Manual,
        MaxHold = TimeSpan.FromSeconds(3),
        MinHold = TimeSpan.FromSeconds(4),
        KeepIdle = TimeSpan.FromSeconds(5),
        DetectDeadlocks = false,
        LossPolicy = LossPolicy.Continue,
        OutlivesActivation = true,
    };

    private static readonly AcquireOptions AllSet = OfRelease06 with { AllowMixedLimits = true };

    private static readonly JsonSerializerOptions WebWithEnumNames =
        new(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };

    private static readonly JsonSerializerOptions StrictWithReferences =
        new(JsonSerializerDefaults.Strict) { ReferenceHandler = ReferenceHandler.Preserve };

    private Serializer Serializer => silo.Services.GetRequiredService<Serializer>();

    [Fact]
    public void Options_WithEveryPropertySet_CrossGrainCallsAndJson()
    {
        Assert.All(
            typeof(AcquireOptions).GetProperties().Where(static property => !property.IsDefined(
                typeof(ObsoleteAttribute), inherit: false)),
            static property => Assert.NotEqual(property.GetValue(new AcquireOptions()), property.GetValue(AllSet)));

        Assert.Equal(AllSet, Send(AllSet));
        Assert.Equal(AllSet, silo.Services.GetRequiredService<DeepCopier>().Copy(AllSet));
        Assert.Equal(AllSet, Store(AllSet));
        Assert.Equal(AllSet, ThroughSystemTextJson(AllSet));
    }

    /// <summary>The receiver's client supplies what the sender did not set.</summary>
    [Fact]
    public void Options_ThatAreNotSet_StayUnsetInAGrainCall() =>
        Assert.Equal(new AcquireOptions { Limit = 2 }, Send(new AcquireOptions { Limit = 2 }));

    [Fact]
    public void Options_ThatAreNotSet_StayUnsetInJsonAndGrainState() => Assert.All(
        [new AcquireOptions(), new() { Limit = 2 }, new() { Wait = TimeSpan.FromSeconds(30) }],
        options => Assert.Equal([options, options], [ThroughSystemTextJson(options), Store(options)]));

    [Fact]
    public void Options_InJson_FollowTheSettingsOfTheSerializer()
    {
        var options = new AcquireOptions { Mode = LockMode.Shared, KeepIdle = TimeSpan.Zero };

        var json = JsonSerializer.Serialize(options, WebWithEnumNames);

        Assert.StartsWith("""{"wait":"00:00:30","ttl":"00:00:30","mode":"Shared",""", json, StringComparison.Ordinal);
        Assert.Equal(options, JsonSerializer.Deserialize(json, ApplicationJson.Default.AcquireOptions));
    }

    [Fact]
    public void Options_InJson_HaveEveryMemberOfRelease06AndCanBeEdited()
    {
        var released = JsonSerializer.Deserialize<JsonElement>(StoredData.Read("45953fe1", "options.json"));
        var json = JsonSerializer.SerializeToNode(new AcquireOptions())!.AsObject();

        json["Wait"] = "00:00:05";

        Assert.All(released.EnumerateObject(), member => Assert.True(json.ContainsKey(member.Name), member.Name));
        Assert.Equal(new AcquireOptions { Wait = TimeSpan.FromSeconds(5) }, json.Deserialize<AcquireOptions>());
    }

    [Fact]
    public void Options_ThatRelease06WroteWithReferences_AreReadStrictly()
    {
        var json = """{"$id":"1",""" + StoredData.Read("45953fe1", "options.json")[1..];

        Assert.Equal(OfRelease06, JsonSerializer.Deserialize<AcquireOptions>(json, StrictWithReferences));
    }

    [Fact]
    public void Options_WithoutAHolderOrAScope_AreReadFromJson()
    {
        Assert.True(Store(new AcquireOptions()) is { Holder.IsNone: true, ReentrancyScope.IsNone: true });
        Assert.True(
            ThroughSystemTextJson(new AcquireOptions()) is { Holder.IsNone: true, ReentrancyScope.IsNone: true });
    }

    [Fact]
    public void Scope_CrossesGrainCallsAndJson()
    {
        var scope = ReentrancyScope.New();

        Assert.Equal([scope, scope, scope], [Send(scope), Store(scope), ThroughSystemTextJson(scope)]);
    }

    [Fact]
    public void Scope_AsEarlierReleasesWroteItToJson_IsReadAsNone() =>
        Assert.True(JsonSerializer.Deserialize<ReentrancyScope>("""{"IsNone":false}""").IsNone);

    [Fact]
    public void SavedLock_CrossesGrainCallsAndIsReadFromGrainState()
    {
        var saved = new SavedLock
        {
            Key = "orders/42",
            FencingToken = new(4711),
            Mode = LockMode.Shared,
            Ttl = TimeSpan.FromSeconds(30),
            Secret = "00112233445566778899aabbccddeeff",
            Limit = 2,
            MaxHold = Timeout.InfiniteTimeSpan,
            RenewsManually = false,
            SavedFor = "order/42",
            HasDefaultHolderName = true,
        };

        Assert.Equal([saved, saved, saved], [Send(saved), Store(saved), ThroughSystemTextJson(saved)]);
    }

    [Theory]
    [InlineData("hex")]
    [InlineData("state.json")]
    [InlineData("json")]
    public void Values_ThatRelease06Stored_AreRead(string format)
    {
        var saved = ReadStored<SavedLock[]>("saved-locks", format);

        Assert.Equal(OfRelease06, ReadStored<AcquireOptions>("options", format));
        Assert.Equal(AllSet.ReentrancyScope, ReadStored<ReentrancyScope>("scope", format));
        Assert.Equal(7, saved.Length);

        // The checksum in the secret covers the key, the fencing token and the mode.
        Assert.All(saved, static one => Assert.True(one.TryReadSecret(out _, out _)));
        Assert.All(saved, static one => Assert.Equal(TimeSpan.FromMinutes(10), one.Ttl));
    }

    [Theory]
    [InlineData("row-shared", "f9e5a304-9519-5ce7-4958-000000000000", 1_798_590_458_936_362)]
    [InlineData("row-semaphore", "f9e5a304-3483-36cd-e8dc-000000000000", 1_798_590_458_980_839)]
    public void SharedLease_ThatRelease06Stored_IsRead(string name, string lease, long fence)
    {
        var row = ReadStored<LeaseRow>(name, "state.json");

        Assert.Equal((new Guid(lease), fence, 600_000, "ann"), (row.Lease, row.Fence, row.TtlMs, row.Holder));
    }

    [Fact]
    public void Dictionaries_ByFencingTokenAndByKey_AreReadFromGrainState()
    {
        var byToken = new Dictionary<FencingToken, FencingToken> { [new(4711)] = new(17) };
        var byKey = new Dictionary<LockKey, int> { ["orders/42"] = 1 };

        Assert.Equal(byToken, Store(byToken));
        Assert.Equal(byKey, Store(byKey));
    }

    [Fact]
    public async Task Loss_WhoseInnerExceptionsOrleansCannotSerialize_ReachesTheCallerWithTheirMessages()
    {
        var query = new OperationCanceledException("Query was cancelled", new DriverException("57014"));
        var withData = new IOException("broken") { Data = { ["driver"] = new DriverException("in the data") } };

        var cancelled = await ThrowAsync(query);
        var several = await ThrowAsync(new AggregateException(new TimeoutException(), new DriverException("second")));
        var broken = await ThrowAsync(withData);

        Assert.Equal(query.Message, Assert.IsType<OperationCanceledException>(cancelled).Message);
        Assert.EndsWith("DriverException: 57014", cancelled.InnerException!.Message, StringComparison.Ordinal);
        Assert.Contains("second", several.Message, StringComparison.Ordinal);
        Assert.Contains("broken", broken.Message, StringComparison.Ordinal);
    }

    private static T ThroughSystemTextJson<T>(T value) =>
        JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value))!;

    private T Send<T>(T value) => Serializer.Deserialize<T>(Serializer.SerializeToArray(value))!;

    private T ReadStored<T>(string name, string format)
    {
        var text = StoredData.Read("45953fe1", $"{name}.{format}").Trim();
        return format switch
        {
            "hex" => Serializer.Deserialize<T>(Convert.FromHexString(text))!,
            "json" => JsonSerializer.Deserialize<T>(text)!,
            _ => silo.Services.GetRequiredService<IGrainStorageSerializer>().Deserialize<T>(new BinaryData(text))!,
        };
    }

    private T Store<T>(T value)
    {
        var storage = silo.Services.GetRequiredService<IGrainStorageSerializer>();
        return storage.Deserialize<T>(storage.Serialize(value))!;
    }

    /// <summary>Returns the inner exception that the caller of a grain gets.</summary>
    private async Task<Exception> ThrowAsync(Exception inner)
    {
        var error = await Assert.ThrowsAsync<LockLostException>(() => HolderGrain.RunAsync<bool>(
            silo.Grains.GetGrain<IHolderGrain>("thrower"),
            _ => throw new LockLostException("k", EndReason.Expired, inner)));
        return error.InnerException!;
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
    [JsonSerializable(typeof(AcquireOptions))]
    private sealed partial class ApplicationJson : JsonSerializerContext;

    private sealed class DriverException(string message) : Exception(message);
}
