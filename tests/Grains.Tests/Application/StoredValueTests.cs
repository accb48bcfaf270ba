using LockActors.Client;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>The values that applications of releases 0.7 and 0.9 kept in their state, in each serializer.</summary>
public sealed class StoredValueTests(ApplicationSilo silo) : IClassFixture<ApplicationSilo>
{
    private const string Release07 = "59d6daa6";
    private const string Release09 = "3b28013e";

    public static TheoryData<string> Formats => ["hex", "state.json", "json"];

    [Theory]
    [MemberData(nameof(Formats))]
    public void Options_OfRelease07_AreSetOrUnsetAsTheyWere(string format)
    {
        var defaultWait = new AcquireOptions { Wait = TimeSpan.FromSeconds(30), Ttl = TimeSpan.FromSeconds(7) };
        AcquireOptions[] expected =
        [
            new(),
            new() { Limit = 2 },

            // Release 0.7 did not write a KeepIdle of zero to JSON grain storage.
            format == "state.json" ? defaultWait : defaultWait with { KeepIdle = TimeSpan.Zero },
            new()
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
            },
        ];

        var options = StoredValues.Read<AcquireOptions[]>(silo.Services, Release07, "options", format);

        Assert.Equal(expected, options);
        Assert.NotEqual(new() { Wait = options[0].Wait }, options[0]);
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Options_OfRelease09_KeepAllowMixedLimitsAndAZero(string format)
    {
        AcquireOptions[] expected =
        [
            new() { Limit = 2 },
            new() { Limit = 2, AllowMixedLimits = false },
            new() { Limit = 2, AllowMixedLimits = true, KeepIdle = TimeSpan.Zero },
        ];

        Assert.Equal(expected, StoredValues.Read<AcquireOptions[]>(silo.Services, Release09, "options", format));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void SavedLocks_OfRelease07_KeepTheirOptions(string format)
    {
        var saved = StoredValues.Read<SavedLock[]>(silo.Services, Release07, "saved-locks", format);

        Assert.Equal([4, 4, 4, 0, 0, 0, 0], saved.Select(static one => one.Limit));
        Assert.Equal((null, null, null, false), OptionsOf(saved[0]));
        Assert.Equal((null, false, null, false), OptionsOf(saved[1]));
        Assert.Equal((TimeSpan.FromHours(1), true, "holder/42", true), OptionsOf(saved[^1]));
        Assert.All(saved, static one => Assert.Equal(TimeSpan.FromMinutes(10), one.Ttl));

        // The checksum in the secret covers the key, the fencing token and the mode.
        Assert.All(saved, static one => Assert.True(one.TryReadSecret(out _, out _)));
    }

    [Fact]
    public void Options_SetToZeroOrTheirDefault_StaySetInGrainStorage()
    {
        var storage = silo.Services.GetRequiredService<IGrainStorageSerializer>();
        AcquireOptions[] options =
        [
            new(),
            new() { Wait = TimeSpan.Zero },
            new() { Ttl = TimeSpan.Zero },
            new() { Mode = LockMode.Exclusive },
            new() { Permits = 0 },
            new() { Permits = 1 },
            new() { Renewal = Renewal.Auto },
            new() { MinHold = TimeSpan.Zero },
            new() { KeepIdle = TimeSpan.Zero },
            new() { DetectDeadlocks = true },
            new() { DetectDeadlocks = false },
            new() { LossPolicy = LossPolicy.Cancel },
            new() { OutlivesActivation = false },
            new() { AllowMixedLimits = false },
        ];

        Assert.All(options, one => Assert.Equal(one, storage.Deserialize<AcquireOptions>(storage.Serialize(one))));
    }

    private static (TimeSpan?, bool?, string?, bool) OptionsOf(SavedLock saved) =>
        (saved.MaxHold, saved.RenewsManually, saved.SavedFor, saved.HasDefaultHolderName);
}
