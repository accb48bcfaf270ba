using System.Reflection;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace LockActors.Grains.Tests;

/// <summary>The names and numbers that travel between versions: they may be added to, never changed.</summary>
public sealed class WireTests
{
    private const string Approved =
        """
        AcquireCall: 0 RequestId, 1 ReentrantOwner, 2 Mode, 3 Ttl, 4 Wait, 5 TokenBlock, 6 Observer, 7 WaitedFor,
          8 Ask, 9 Scope, 10 Hold, 11 Holder, 12 Limit, 13 Permits,
          14 Raises, 15 MayKeep, 16 MayLinger, 17 ApiKeyName, 18 Context, 19 IsExtra, 20 BacklogId, 21 BacklogCount,
          22 WaitedLocally, 23 CallerSilo, 24 CallingGrain, 25 TraceId, 26 AllowMixedLimits, 27 AskedAt, 29 OfferedAt,
          30 RoundTrip, 31 ResentAfter, 32 ProxyAskedAt
        AcquireResult: 0 Outcome, 1 Grant, 2 Position, 3 Reason, 4 Field, 5 Message, 6 Details
        AwaitedView: 0 Key, 1 Request, 2 AskedAt
        BacklogView: 0 Process, 1 Count, 2 LongestWait
        BlockerView: 0 Name, 1 Token, 2 Awaits
        ClaimCall: 0 LeaseId, 1 Token, 2 TokenBlock, 3 RequestId, 4 Owner, 5 Ttl
        FailureDetails: 0 IsOverloaded, 1 MinTtl, 2 MaxTtl, 3 IsStoreFailing, 4 AwaitsStore
        GrantNotice: 0 Key, 1 RequestId, 2 LeaseId, 3 Token, 4 TokenBlock, 5 Ttl, 6 ValidFor, 7 Confirmed,
          8 WaitedFor, 9 MayKeep, 10 KeepFor, 11 OfferedAt, 12 NeedsProxyConfirm
        HolderView: 0 Name, 1 Token, 2 Mode, 3 HoldCount, 4 Ttl, 5 HeldFor, 6 ExpiresIn, 7 Confirmed,
          8 Permits, 9 WaitsFor, 10 Kept, 11 ApiKeyName, 12 TraceId, 13 Silo
        LockPageView: 0 Locks, 1 HasMore, 2 Total
        LockQueryView: 0 Prefix, 1 After, 2 Limit, 3 State, 4 Holder, 5 HeldLongerThan, 6 Count,
          7 Waiter
        LockView: 0 Key, 1 State, 2 Holder, 3 WaiterCount, 4 Waiters, 5 HeldOutsideFor,
          6 Member, 7 LongestWait, 8 Holders, 9 HolderCount, 10 IsHeldElsewhere, 11 WaitingOnSilos, 12 Backlogs
        ReleaseResult: 0 Outcome, 1 Reason, 2 HoldsLeft, 3 StaysHeldFor, 4 IsRepeated, 5 AwaitsStore, 6 IsIdempotent
        RenewCall: 0 Key, 1 LeaseId, 2 Ttl, 3 Context, 4 ValidFor, 5 IsForStandby
        RenewResult: 0 Outcome, 1 ValidFor, 2 Reason, 3 Field, 4 Message, 5 MayKeep, 6 WasFiltered, 7 Silo, 8 Details,
          9 Token, 10 IsUpgradeable
        SiloEvents: 0 Events, 1 Last, 2 Missed, 3 HasMore
        WaiterView: 0 Position, 1 Name, 2 WaitedFor, 3 WaitLeft, 4 Connected, 5 Mode,
          6 Permits
        """;

    [Fact]
    public void WireTypes_KeepTheirAliasesAndIds()
    {
        var types = typeof(ILockGrain).Assembly.GetExportedTypes().Concat([typeof(BacklogView), typeof(FailureDetails)])
            .Where(type => type.GetCustomAttribute<GenerateSerializerAttribute>() is not null)
            .OrderBy(type => type.Name, StringComparer.Ordinal);

        // Long lines are broken.
        var approved = Approved.ReplaceLineEndings("\n").Replace("\n ", "", StringComparison.Ordinal);
        Assert.Equal(approved, string.Join('\n', types.Select(Describe)));
    }

    [Fact]
    public void GrainInterfaces_NameEveryMethod()
    {
        var interfaces = typeof(ILockGrain).Assembly.GetExportedTypes().Where(type => type.IsInterface).ToList();

        Assert.Equal(6, interfaces.Count);
        Assert.All(interfaces, type => Assert.NotNull(type.GetCustomAttribute<AliasAttribute>()));
        Assert.All(
            interfaces.SelectMany(type => type.GetMethods()),
            method => Assert.NotNull(method.GetCustomAttribute<AliasAttribute>()));
    }

    [Fact]
    public void Enums_KeepTheirNumbers()
    {
        // Enums travel as numbers.
        Assert.Equal(
            [1, 2, 3, 4, 5, 6, 7], Enum.GetValues<LockOutcome>().Select(value => (int)value));

        Assert.Equal([0, 1, 2, 3, 4, 5, 6, 7, 8], Enum.GetValues<EndReason>().Select(value => (int)value));
        Assert.Equal([1, 2, 3, 4], Enum.GetValues<RenewOutcome>().Select(value => (int)value));
        Assert.Equal(["Granted", "Queued", "Busy", "TimedOut", "Rejected", "Unavailable", "Ended"],
            Enum.GetNames<LockOutcome>());
    }

    /// <summary>Silos of both releases meet during an upgrade.</summary>
    [Fact]
    public void Waiter_OfThisRelease_IsReadByAnEarlierSilo_AndTheOtherWayRound()
    {
        using var services = new ServiceCollection()
            .AddSerializer(static serializer =>
                serializer.AddAssembly(typeof(WaiterView).Assembly).AddAssembly(typeof(FormerWaiterView).Assembly))
            .BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        var today = new WaiterView { Position = 2, Name = "me", Mode = LockMode.Semaphore, Permits = 3 };
        var former = new FormerWaiterView { Position = 2, Name = "me", Connected = true };

        var read = serializer.Deserialize<FormerWaiterView>(serializer.SerializeToArray(today))!;
        var readToday = serializer.Deserialize<WaiterView>(serializer.SerializeToArray(former))!.ToSnapshot();

        Assert.Equal((2, "me"), (read.Position, read.Name));
        Assert.Equal(("me", true, LockMode.Exclusive, 0),
            (readToday.Name, readToday.Connected, readToday.Mode, readToday.Permits));
    }

    private static string Describe(Type type)
    {
        var members = type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(property => (property.GetCustomAttribute<IdAttribute>()?.Id, property.Name))
            .Where(member => member.Id is not null)
            .OrderBy(member => member.Id)
            .Select(member => $"{member.Id} {member.Name}");
        var alias = type.GetCustomAttribute<AliasAttribute>()?.Alias;
        return $"{alias?.Replace("LockActors.", "", StringComparison.Ordinal)}: {string.Join(", ", members)}";
    }
}

/// <summary><see cref="WaiterView"/> before it told the mode.</summary>
[GenerateSerializer]
internal sealed record FormerWaiterView
{
    [Id(0)]
    public required int Position { get; init; }

    [Id(1)]
    public string Name { get; init; } = "";

    [Id(2)]
    public TimeSpan WaitedFor { get; init; }

    [Id(3)]
    public TimeSpan WaitLeft { get; init; }

    [Id(4)]
    public bool Connected { get; init; }
}
