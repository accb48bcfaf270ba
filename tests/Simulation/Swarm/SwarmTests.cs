using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Simulation.Swarm;

/// <summary>Fixed seeds of the <see cref="World"/>. LOCKACTORS_SEEDS=FROM-TO or =SEED runs other seeds.</summary>
public sealed class SwarmTests(SimulationProcess process, ITestOutputHelper output) : IClassFixture<SimulationProcess>
{
    private const string QuorumWithTwoActivations =
        "GrainCallers,Readers,Upgrades,Permits,NestedScopes,SharedScopes,SavedLocks,Revokes,ShortTtls,SecondSilo,"
        + "ThirdSilo,SiloPauses,StoreCuts,RepeatedMessages,AnyActivation,StoreTimeouts,CoincidingFaults,"
        + "FaultsAfterRecovery,Redlock,MasterCuts,MasterRestarts";

    /// <summary>The findings of these seeds. Each is a limit that the store's data leaves.</summary>
    private static readonly (int Seed, Rule Rule)[] KnownFindings =
    [
        // In a store without holder records, the repeated request of a reader gets a second share from the successor of
        // a dead silo.
        (251, Rule.SameGrant),
    ];

    [RedisTheory]
    [InlineData("1-150")]
    public Task Swarm_OfEverySeed_HasOnlyItsKnownFindings(string usual) => RunAsync(Seeds.AskedForOr(usual));

    [RedisTheory]
    [InlineData("151-600")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public Task Swarm_OfFurtherSeeds_HasOnlyItsKnownFindings(string usual) => RunAsync(Seeds.AskedForOr(usual));

    /// <summary>In a store without holder records, a standby lets a request wait for the permit that the paused grain
    /// has written for it.</summary>
    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Run_OfAPermitThatOnlyAPausedGrainKnows_HasItsKnownFinding() => Assert.Equal(
        [(541, Rule.NoOrphanedLease)],
        await FindingsOfAsync(
            "541 --only ProtocolCallers,Upgrades,Permits,SharedScopes,MinHold,SavedLocks,Caching,Cancellations,"
            + "ShortTtls,LongIdleTimes,ThirdSilo,OwnStore,SiloPauses,StoreStalls,RepeatedMessages,"
            + "FaultsAfterRecovery"));

    /// <summary>Each of these runs has found a fault that needs a client, its router and a silo together.</summary>
    [Theory]
    [InlineData("27816881 --only SecondSilo,ThirdSilo,SiloPauses,StoreTimeouts")]
    [InlineData("27848775 --only GrainCallers,Permits,SecondSilo,ThirdSilo,SiloPauses")]
    [InlineData("27902200 --only SharedScopes,SecondSilo,ThirdSilo,FourthSilo,AnyActivation,StoreTimeouts")]
    [InlineData("27904445 --only GrainCallers,Queries,SecondSilo,DataLoss,AnyActivation")]
    [InlineData("5577191 --only SecondSilo,AnyActivation,StoreTimeouts")]
    [InlineData(
        "5608643 --only GrainCallers,HttpCallers,SharedScopes,Handoffs,SecondSilo,ThirdSilo,SiloPauses,StoreTimeouts")]
    [InlineData("27808621 --only HttpCallers,DirectCallers,Caching,SecondSilo,Shutdowns,StoreTimeouts")]
    [InlineData("27788789 --only SharedScopes,ThirdSilo,RepeatedMessages,AnyActivation")]
    [InlineData("27877059 --only NestedScopes,Caching,SecondSilo,OwnStore,LoadBeforeWrite,AnyActivation")]
    [InlineData(
        "27893659 --only DirectCallers,Readers,NestedScopes,Revokes,ThirdSilo,SlowFilter,DataLoss,FaultsAfterRecovery")]
    [InlineData(
        "27831038 --only ProtocolCallers,DirectCallers,Permits,SharedScopes,SecondSilo,SiloPauses,ThirdPartyLocks,"
        + "CoincidingFaults")]
    [InlineData("8303184")]
    [InlineData(
        "24001156 --only Permits,MinHold,ShortTtls,SecondSilo,SiloPauses,Failovers,LateMessages,LostMessages,"
        + "AnyActivation,StoreTimeouts,CoincidingFaults,FaultsAfterRecovery,SingleRedis")]
    [InlineData(
        "23116975 --only Upgrades,Caching,SecondSilo,ThirdSilo,WebSilo,LoadBeforeWrite,RepeatedMessages,AnyActivation")]
    [InlineData(
        "24008543 --only ProtocolCallers,Upgrades,Permits,MinHold,Cancellations,ShortTtls,SecondSilo,ThirdSilo,"
        + "FastDetection,SiloPauses,CoincidingFaults")]
    [InlineData(
        "24008345 --only GrainCallers,Readers,Permits,NestedScopes,MinHold,Caching,Cancellations,SecondSilo,"
        + "StoreStalls,AnyActivation,CoincidingFaults,SingleRedis")]
    [InlineData(
        "24400423 --only Readers,NestedScopes,Handoffs,SecondSilo,ThirdSilo,StoreCuts,RepeatedMessages,AnyActivation,"
        + "SameClaimIds")]
    [InlineData(
        "24504888 --only Permits,NestedScopes,Handoffs,Caching,SecondSilo,SiloPauses,DataLoss,LostMessages,"
        + "AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData("29862261 --only RepeatedMessages")]
    [InlineData("29883804 --only Permits,Caching,RepeatedMessages")]
    [InlineData("28665978 --only Readers,Upgrades,Revokes")]
    [InlineData("29230464 --only SharedScopes,Handoffs,SecondSilo,ThirdSilo,LookupStalls")]
    [InlineData("29230487 --only NestedScopes,SecondSilo,LookupStalls")]
    [InlineData(
        "2015516 --only GrainCallers,HttpCallers,Readers,Permits,SharedScopes,Revokes,SecondSilo,ThirdSilo,"
        + "FastDetection,SiloKills,SiloPauses,DataLoss,Failovers,LostMessages,RepeatedMessages,AnyActivation,"
        + "CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "1079148 --only GrainCallers,Readers,SharedScopes,Revokes,LongIdleTimes,SecondSilo,ThirdSilo,FastDetection,"
        + "LoadBeforeWrite,SiloKills,DataLoss,LostMessages,RepeatedMessages,AnyActivation,FaultsAfterRecovery")]
    [InlineData("14229080 --only Upgrades,ShortTtls,SecondSilo,StoreTimeouts")]
    [InlineData("5571948 --only NestedScopes,SecondSilo,ThirdSilo,StoreCuts,LostMessages,AnyActivation")]
    [InlineData(
        "5564359 --only Upgrades,MinHold,Handoffs,SecondSilo,ThirdSilo,SiloPauses,Deactivations,AnyActivation,"
        + "StoreTimeouts,FaultsAfterRecovery")]
    [InlineData("5581202 --only HttpCallers,DirectCallers,Permits,Handoffs,SiloPauses,RepeatedMessages")]
    [InlineData("18972425 --only Upgrades,SecondSilo,StoreCuts")]
    [InlineData(
        "24154286 --only GrainCallers,HttpCallers,SecondSilo,ThirdSilo,RepeatedMessages,AnyActivation,StoreTimeouts")]
    [InlineData(
        "11272775 --only GrainCallers,HttpCallers,NestedScopes,SecondSilo,RepeatedMessages,AnyActivation,"
        + "StoreTimeouts")]
    [InlineData("17143623 --only HttpCallers,DirectCallers,Permits,Revokes,Failovers")]
    [InlineData("14003958 --only NestedScopes,SecondSilo,OwnStore,RepeatedMessages,AnyActivation,StoreTimeouts")]
    [InlineData("8308093 --only NestedScopes,Shutdowns,StoreCuts,CoincidingFaults")]
    [InlineData("11000140 --only GrainCallers,HttpCallers,SharedScopes,Cancellations,SecondSilo,SiloPauses")]
    [InlineData(
        "9401822 --only DirectCallers,SharedScopes,SecondSilo,ThirdSilo,WebSilo,TenantFilter,SiloPauses,LateMessages")]
    [InlineData("27112702 --only DirectCallers,NestedScopes,Revokes")]
    [InlineData("27095911 --only ProtocolCallers,Upgrades,ThirdSilo,Deactivations,StoreStalls,CoincidingFaults")]
    [InlineData(
        "27110793 --only ProtocolCallers,Permits,SavedLocks,Cancellations,Queries,ShortTtls,SecondSilo,ThirdSilo,"
        + "LoadBeforeWrite,SiloPauses,LateMessages")]
    [InlineData("6899337 --only Upgrades,Caching,Revokes")]
    [InlineData(
        "6908676 --only ProtocolCallers,SharedScopes,Caching,Cancellations,SecondSilo,Deactivations,StoreTimeouts")]
    [InlineData(
        "6909295 --only GrainCallers,HttpCallers,NestedScopes,SharedScopes,Handoffs,Cancellations,ThirdSilo,"
        + "LoadBeforeWrite,SiloPauses")]
    [InlineData(
        "6904745 --only NestedScopes,SharedScopes,Handoffs,Queries,SecondSilo,ThirdSilo,FourthSilo,WebSilo,"
        + "TenantFilter,StoreStalls,LateMessages,AnyActivation")]
    [InlineData("8213541 --only NestedScopes,SecondSilo,Deactivations,SiloCuts,FaultsAfterRecovery")]
    [InlineData(
        "8114018 --only HttpCallers,ProtocolCallers,Permits,SavedLocks,SecondSilo,ThirdSilo,StoreCuts,LateMessages,"
        + "AnyActivation")]
    [InlineData(
        "27158669 --only SharedScopes,SecondSilo,ThirdSilo,LoadBeforeWrite,CallerPauses,StoreCuts,LateMessages,"
        + "AnyActivation,CoincidingFaults")]
    [InlineData(
        "5572120 --only Readers,SharedScopes,Handoffs,SecondSilo,ThirdSilo,LoadBeforeWrite,LateMessages,"
        + "RepeatedMessages,AnyActivation,StoreTimeouts")]
    [InlineData(
        "5618216 --only GrainCallers,Readers,SharedScopes,SavedLocks,Handoffs,Queries,ThirdSilo,WebSilo,"
        + "LoadBeforeWrite,SiloCuts,LateMessages,RepeatedMessages,AnyActivation")]
    [InlineData("21135410 --only Upgrades,SecondSilo,OwnStore,AnyActivation,ClockErrors")]
    [InlineData("21128893 --only Permits,SecondSilo,OwnStore,RepeatedMessages,AnyActivation")]
    [InlineData(
        "21147992 --only ProtocolCallers,Upgrades,SecondSilo,ThirdSilo,WebSilo,Shutdowns,StoreStalls,CoincidingFaults")]
    [InlineData("21167820 --only Readers,SharedScopes,SavedLocks,Cancellations,SecondSilo,OwnStore,SiloPauses")]
    [InlineData(
        "21126859 --only HttpCallers,ProtocolCallers,Upgrades,SharedScopes,Handoffs,Cancellations,ThirdSilo,"
        + "TenantFilter,OwnStore,SiloCuts,LateMessages,ClockErrors,CoincidingFaults")]
    [InlineData(
        "21153927 --only HttpCallers,DirectCallers,Readers,SharedScopes,ShortTtls,SecondSilo,ThirdSilo,WebSilo,"
        + "FastDetection,OwnStore,SiloKills,CoincidingFaults")]
    [InlineData("21171288 --only GrainCallers,ProtocolCallers,NestedScopes,SavedLocks,SecondSilo,StoreCuts")]
    [InlineData(
        "21176871 --only HttpCallers,ProtocolCallers,NestedScopes,Handoffs,Cancellations,Queries,SecondSilo,"
        + "ThirdSilo,SlowFilter,SiloKills,CallerKills,LateMessages,LostMessages,RepeatedMessages,AnyActivation,"
        + "StoreTimeouts,ClockErrors,FaultsAfterRecovery")]
    [InlineData(
        "21152884 --only HttpCallers,Upgrades,NestedScopes,Queries,SecondSilo,ThirdSilo,FourthSilo,LoadShedding,"
        + "AnyActivation,StoreTimeouts,ClockErrors,CoincidingFaults")]
    [InlineData(
        "21155463 --only DirectCallers,Readers,Upgrades,Handoffs,SecondSilo,ThirdSilo,WebSilo,FastDetection,"
        + "OwnStore,SiloKills,StoreCuts,LateMessages,StoreTimeouts,ClockErrors,CoincidingFaults")]
    [InlineData(
        "21155028 --only SharedScopes,Handoffs,Caching,Cancellations,SecondSilo,SiloPauses,Failovers,"
        + "AnyActivation,CoincidingFaults")]
    [InlineData("26027527 --only DirectCallers,SharedScopes,Revokes,DataLoss")]
    [InlineData("26066683 --only DirectCallers,SharedScopes,Revokes,Cancellations,DataLoss")]
    [InlineData("21130235 --only HttpCallers,DirectCallers,WebSilo,ClockErrors")]
    [InlineData("21206463 --only HttpCallers,DirectCallers,WebSilo,ClockErrors")]
    [InlineData(
        "24005722 --only Readers,SharedScopes,MinHold,SavedLocks,Cancellations,Queries,LongIdleTimes,SecondSilo,"
        + "ThirdSilo,WebSilo,Shutdowns,SiloCuts,DataLoss,LateMessages,AnyActivation,CoincidingFaults")]
    [InlineData(
        "25002369 --only Readers,Permits,Upgrades,SharedScopes,NestedScopes,MinHold,SecondSilo,ThirdSilo,Shutdowns,"
        + "Deactivations,DataLoss,Failovers,AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "25004865 --only Readers,Permits,Upgrades,SharedScopes,NestedScopes,MinHold,SecondSilo,ThirdSilo,Shutdowns,"
        + "Deactivations,DataLoss,Failovers,AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "21203702 --only Readers,SharedScopes,Handoffs,Caching,Cancellations,SecondSilo,SiloPauses,Failovers,"
        + "AnyActivation,CoincidingFaults")]
    [InlineData(
        "21203798 --only Readers,SharedScopes,Handoffs,Caching,Cancellations,SecondSilo,SiloPauses,Failovers,"
        + "AnyActivation,CoincidingFaults")]
    [InlineData(
        "25102287 --only Readers,Permits,Upgrades,NestedScopes,MinHold,SavedLocks,Revokes,SecondSilo,ThirdSilo,"
        + "Shutdowns,SiloPauses,DataLoss,Failovers,StoreTimeouts,AnyActivation,CoincidingFaults")]
    [InlineData("26012349 --only Upgrades,Handoffs,Queries,CallerKills")]
    [InlineData("26070650 --only ProtocolCallers,Upgrades,ThirdSilo,CallerKills,LateMessages")]
    [InlineData(
        "26049986 --only ProtocolCallers,MinHold,Queries,SecondSilo,FourthSilo,SlowFilter,LoadBeforeWrite,"
        + "Shutdowns,CallerPauses,LostMessages,StoreTimeouts,CoincidingFaults")]
    [InlineData("26024159 --only GrainCallers,NestedScopes,Caching,Cancellations,SecondSilo,SiloPauses")]
    [InlineData(
        "26018948 --only HttpCallers,Upgrades,SharedScopes,SecondSilo,ThirdSilo,TenantFilter,SiloPauses,"
        + "StoreCuts,LateMessages,LostMessages,FaultsAfterRecovery")]
    [InlineData(
        "26018200 --only GrainCallers,Readers,Upgrades,NestedScopes,Handoffs,Revokes,Cancellations,Queries,"
        + "SecondSilo,ThirdSilo,WebSilo,NoStandbys,TenantFilter,Shutdowns,LostMessages,CoincidingFaults,"
        + "FaultsAfterRecovery")]
    [InlineData(
        "26058205 --only GrainCallers,Upgrades,SecondSilo,ThirdSilo,WebSilo,OwnStore,Deactivations,StoreCuts,"
        + "FaultsAfterRecovery")]
    [InlineData(
        "26075833 --only Permits,Handoffs,SecondSilo,ThirdSilo,SiloPauses,StoreCuts,AnyActivation,StoreTimeouts,"
        + "CoincidingFaults")]
    [InlineData(
        "27023086 --only Readers,Upgrades,Permits,Revokes,ShortTtls,SecondSilo,ThirdSilo,Deactivations,"
        + "StoreStalls,Failovers,AnyActivation,StoreTimeouts,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "27023907 --only Readers,Upgrades,Permits,Revokes,ShortTtls,SecondSilo,ThirdSilo,Deactivations,"
        + "StoreStalls,Failovers,AnyActivation,StoreTimeouts,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "27017089 --only GrainCallers,Readers,Upgrades,NestedScopes,SharedScopes,SavedLocks,SecondSilo,ThirdSilo,"
        + "SiloKills,Shutdowns,StoreCuts,DataLoss,AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "27017762 --only GrainCallers,Readers,Upgrades,NestedScopes,SharedScopes,SavedLocks,SecondSilo,ThirdSilo,"
        + "SiloKills,Shutdowns,StoreCuts,DataLoss,AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "27320290 --only GrainCallers,Readers,Upgrades,NestedScopes,SharedScopes,SavedLocks,SecondSilo,ThirdSilo,"
        + "SiloKills,Shutdowns,StoreCuts,DataLoss,AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "29528377 --only GrainCallers,Readers,NestedScopes,Handoffs,Cancellations,SecondSilo,ThirdSilo,TenantFilter,"
        + "Shutdowns,Failovers,LateMessages,CoincidingFaults")]
    [InlineData(
        "29600121 --only GrainCallers,NestedScopes,SharedScopes,Handoffs,SecondSilo,ThirdSilo,Shutdowns,Failovers,"
        + "AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "29601368 --only GrainCallers,NestedScopes,SharedScopes,Handoffs,SecondSilo,ThirdSilo,Shutdowns,Failovers,"
        + "AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData(
        "29602693 --only GrainCallers,NestedScopes,SharedScopes,Handoffs,SecondSilo,ThirdSilo,Shutdowns,Failovers,"
        + "AnyActivation,CoincidingFaults,FaultsAfterRecovery")]
    [InlineData("28300276 --only ProtocolCallers,Readers,SecondSilo,HotReaders")]
    [InlineData("28305272 --only ProtocolCallers,Caching,ThirdSilo,SlowFilter,Deactivations,Failovers,LongLags")]
    [InlineData(
        "28402822 --only ProtocolCallers,DirectCallers,Permits,NestedScopes,Revokes,SecondSilo,StoreCuts,DataLoss,"
        + "CoincidingFaults,SingleRedis")]
    [InlineData(
        "29003283 --only HttpCallers,DirectCallers,Permits,SavedLocks,Queries,ShortTtls,SecondSilo,ThirdSilo,SiloKills,"
        + "StoreStalls,LostMessages,AnyActivation,StoreTimeouts,CoincidingFaults,FaultsAfterRecovery,SingleRedis,"
        + "Crowds")]
    [InlineData(
        "28694034 --only DirectCallers,NestedScopes,Handoffs,ShortTtls,StoreCuts,Failovers,LateMessages,StoreTimeouts,"
        + "CoincidingFaults,Crowds,LongLags")]
    [InlineData("28664534 --only Permits,SecondSilo,StoreCuts,SingleRedis")]
    [InlineData(
        "28684127 --only GrainCallers,HttpCallers,Permits,MinHold,SavedLocks,ShortTtls,SecondSilo,ThirdSilo,WebSilo,"
        + "TenantFilter,LoadShedding,LateMessages,LostMessages,AnyActivation,StoreTimeouts,SingleRedis")]
    [InlineData("28159446 --only Queries,ThirdSilo,SiloPauses,AnyActivation,StoreTimeouts")]
    [InlineData(
        "25407445 --only HttpCallers,Permits,ThirdSilo,TenantFilter,SiloPauses,LostMessages,StoreTimeouts,SingleRedis")]
    public async Task Run_ThatHasFoundAFault_HasNoFinding(string run) => Assert.Empty(await FindingsOfAsync(run));

    /// <summary>Each of these runs has found a fault that needs the product's own store.</summary>
    [RedisTheory]
    [InlineData(
        "4101534 --only Permits,Handoffs,LongIdleTimes,SecondSilo,ThirdSilo,FourthSilo,SiloPauses,CoincidingFaults,"
        + "RealScripts")]
    [InlineData(
        "5301669 --only GrainCallers,HttpCallers,DirectCallers,Readers,Upgrades,SavedLocks,Revokes,Cancellations,"
        + "ShortTtls,LongIdleTimes,SecondSilo,WebSilo,SlowFilter,LoadBeforeWrite,SiloPauses,DataLoss,Failovers,"
        + "RepeatedMessages,AnyActivation,StoreTimeouts,CoincidingFaults,SingleRedis,RealScripts")]
    [InlineData("26220122 --only Permits,SecondSilo,ThirdSilo,DataLoss,AnyActivation,SingleRedis,RealScripts,Crowds")]
    [InlineData(
        "28420160 --only ProtocolCallers,DirectCallers,Readers,Permits,Handoffs,SecondSilo,ThirdSilo,Shutdowns,"
        + "DataLoss,LostMessages,CoincidingFaults,RealScripts,Crowds,SharingServices")]
    [InlineData(
        "28441120 --only HttpCallers,DirectCallers,Permits,MinHold,Caching,ShortTtls,SecondSilo,ThirdSilo,CallerKills,"
        + "DataLoss,LateMessages,AnyActivation,StoreTimeouts,CoincidingFaults,RealScripts,Crowds,SharingServices")]
    [InlineData("29081472 --only DirectCallers,Caching,LeaseFile")]
    [InlineData("29103065 --only DirectCallers,Caching,Redlock")]
    [InlineData("29216054 --only DirectCallers,Caching,Redlock")]
    [InlineData("29248083 --only Permits,SecondSilo,TenantFilter,OwnStore,AnyActivation,StoreTimeouts")]
    [InlineData(
        "29322715 --only DirectCallers,Upgrades,Permits,NestedScopes,SavedLocks,Handoffs,Caching,Revokes,SecondSilo,"
        + "ThirdSilo,TenantFilter,FastDetection,SiloPauses,StoreTimeouts,CoincidingFaults,Redlock,MasterRestarts,"
        + "Crowds")]
    [InlineData("29227197 --only DirectCallers,StoreTimeouts,Redlock,MasterRestarts")]
    [InlineData(
        "29109408 --only ProtocolCallers,DirectCallers,Upgrades,Permits,Caching,ShortTtls,SecondSilo,ThirdSilo,"
        + "Shutdowns,DataLoss,LateMessages,AnyActivation,ClockErrors,FaultsAfterRecovery,Redlock,MasterRestarts")]
    [InlineData($"3100317 --only {QuorumWithTwoActivations}")]
    [InlineData($"3100382 --only {QuorumWithTwoActivations}")]
    [InlineData($"3100477 --only {QuorumWithTwoActivations}")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Run_ThatHasFoundAFaultOnTheRealScripts_HasNoFinding(string run) => await process.RunAsync(run);

    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Shrink_OfAFailingSeed_PrintsARunInWhichTheFindingNeedsEverySwitch()
    {
        var (seed, rule) = KnownFindings[0];

        var (hasPassed, report) = await process.TryRunAsync($"shrink {seed}");

        var smallest = report.Split('\n')[0]["smallest run: ".Length..].TrimEnd();
        Assert.False(hasPassed);
        Assert.True(SwarmSettings.Of(seed).TryWithOnly(smallest.Split(' ')[^1], out var settings, out _));
        Assert.ProperSubset(SwarmSettings.Of(seed).Switches.ToHashSet(), settings.Switches.ToHashSet());
        Assert.Contains((seed, rule), await FindingsOfAsync(smallest));
        foreach (var part in settings.Switches)
        {
            Assert.DoesNotContain((seed, rule), await FindingsOfAsync($"{settings.Without(part)}"));
        }
    }

    [Fact]
    public async Task Range_WithOtherSwitches_RunsEverySeedWithThem()
    {
        var (seed, rule) = KnownFindings[0];
        var switches = string.Join(',', SwarmSettings.Of(seed).Switches);

        Assert.Contains((seed, rule), await FindingsOfAsync($"{seed - 1}-{seed} --only {switches}"));
        Assert.Empty(await FindingsOfAsync($"{seed - 1}-{seed} --only none"));
    }

    [Fact]
    public async Task Seed_WithFurtherSwitches_KeepsItsOwn()
    {
        var (seed, _) = KnownFindings[0];
        var own = SwarmSettings.Of(seed);
        var further = Enum.GetValues<Switch>().First(each => !own.Has(each));

        var (_, report) = await process.TryRunAsync($"{seed} --with {further}");

        Assert.EndsWith($" in the run {own with { Switches = own.Switches.Add(further) }}", report.TrimEnd());
    }

    /// <summary>Faults that meet only by a rare chance would be found too late.</summary>
    [Fact]
    public void Seeds_OfTheSuite_HaveEveryPairOfSwitchesInEveryCombination()
    {
        var runs = Enumerable.Range(1, 600).Select(SwarmSettings.Of).ToList();
        var switches = Enum.GetValues<Switch>();

        var missing = from first in switches
                      from second in switches
                      where first < second && runs.DistinctBy(run => (run.Has(first), run.Has(second))).Count() < 4
                      select (first, second);

        Assert.Empty(missing);
    }

    [Fact]
    public void Excuse_OfEveryKind_QuotesTheManual() => Assert.All(
        Excuse.All,
        static excuse => Assert.Contains(
            excuse.Sentence, File.ReadAllText(Path.Combine(Folders.Checkout, "docs", excuse.Page))));

    private async Task<List<(int Seed, Rule Rule)>> FindingsOfAsync(string arguments)
    {
        var (_, report) = await process.TryRunAsync(arguments);
        return FindingLine.In(report).ConvertAll(static line => (line.Seed, line.Rule));
    }

    private async Task RunAsync(Seeds seeds)
    {
        var (hasPassed, report) = await process.TryRunAsync($"{seeds}");

        output.WriteLine(report);
        var known = KnownFindings.Where(each => each.Seed >= seeds.First && each.Seed <= seeds.Last).Order().ToList();
        var found = FindingLine.In(report).Select(static line => (line.Seed, line.Rule));
        Assert.True(known.SequenceEqual(found), $"The known findings are {string.Join(", ", known)}.\n{report}");
        Assert.True(hasPassed || known.Count > 0, report);
        Assert.True(seeds.Count == 1 || report.Contains($"\n{seeds.Count} runs, ", StringComparison.Ordinal), report);
    }
}
