using System.Data.Common;
using System.Transactions;
using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Contexts that are created for their locks.</summary>
public abstract class FencedFactorySuite(Database database, ITestOutputHelper output) : IAsyncLifetime
{
    private const string Delete = """DELETE FROM "Lines" WHERE "Amount" = 90""";

    /// <summary>Each of these leaves invoice 1 with a sum of 10.</summary>
    private static readonly Dictionary<string, Func<Billing, Task>> Commands = new()
    {
        ["ExecuteUpdate"] = one => Task.FromResult(one.Lines.ExecuteUpdate(set => set.SetProperty(it => it.Amount, 5))),
        ["ExecuteUpdateAsync"] = one => one.Lines.ExecuteUpdateAsync(set => set.SetProperty(it => it.Amount, 5)),
        ["ExecuteDelete"] = one => Task.FromResult(one.Lines.Where(it => it.Amount == 90).ExecuteDelete()),
        ["ExecuteDeleteAsync"] = one => one.Lines.Where(it => it.Amount == 90).ExecuteDeleteAsync(),
        ["ExecuteSql"] = one => Task.FromResult(one.Database.ExecuteSqlRaw(Delete)),
        ["ExecuteSqlAsync"] = one => one.Database.ExecuteSqlRawAsync(Delete),
        ["FromSql"] = one => Task.FromResult(one.Lines.FromSqlRaw($"{Delete} RETURNING *").ToList()),
        ["FromSqlAsync"] = one => one.Lines.FromSqlRaw($"{Delete} RETURNING *").ToListAsync(),
        ["FromSqlSplit"] = one => one.Lines.FromSqlRaw($"{Delete} RETURNING *").AsSplitQuery().ToListAsync(),
        ["SqlQuery"] = one => Task.FromResult(one.Database.SqlQueryRaw<int>($"{Delete} RETURNING 1").ToList()),
        ["SqlQueryAsync"] = one => one.Database.SqlQueryRaw<int>($"{Delete} RETURNING 1").ToListAsync(),
    };

    private readonly BillingSystem _system = new(database);
    private PooledDbContextFactory<Billing> _pool = null!;

    public static TheoryData<string> CommandNames => [.. Commands.Keys];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, TestLength.Of(3, 50))];

    public async Task InitializeAsync()
    {
        Skip.If(database.WhyMissing is not null, database.WhyMissing);
        _pool = new(_system.Options().Options);
        await _system.ResetAsync();
    }

    public Task DisposeAsync()
    {
        _system.Dispose();
        return Task.CompletedTask;
    }

    [SkippableTheory]
    [Trait(TestLength.Name, TestLength.Medium)]
    [MemberData(nameof(Seeds))]
    public async Task RandomPrograms_OfThreeWorkers_WriteExactlyUntilALaterHolderStarts(int block)
    {
        IDbContextFactory<Billing> factory = block % 2 == 0 ? _pool : new Factory(_system.Open);
        var programs = Enumerable.Range(block * 10, 10)
            .Select(seed => new RandomFencedProgram(_system, factory, seed)).ToList();

        foreach (var program in programs)
        {
            await program.RunAsync();
        }

        var written = programs.Sum(static program => program.Written);
        var refused = programs.Sum(static program => program.Refused);
        output.WriteLine($"{written} written, {refused} refused");
        Assert.True(written >= 50 && refused >= 50);
    }

    [SkippableTheory]
    [MemberData(nameof(CommandNames))]
    public async Task Command_OutsideATransaction_IsRefused(string name)
    {
        await using var billing = await CreateAsync(1);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Commands[name](billing));

        Assert.Contains("BeginTransactionAsync", error.Message, StringComparison.Ordinal);
        Assert.Equal(100, await SumAsync());
    }

    [SkippableTheory]
    [MemberData(nameof(CommandNames))]
    public async Task Command_InATransaction_RunsOnlyForTheLatestHolder(string name)
    {
        await using var stale = await CreateAsync(1);
        await using var latest = await CreateAsync(1);
        var isSynchronous = !name.EndsWith("Async", StringComparison.Ordinal);

        await Assert.ThrowsAsync<LockLostException>(
            () => stale.InTransactionAsync(isSynchronous, () => Commands[name](stale)));
        Assert.Equal(100, await SumAsync());
        await latest.InTransactionAsync(isSynchronous, () => Commands[name](latest));
        Assert.Equal(10, await SumAsync());
    }

    [SkippableTheory]
    [MemberData(nameof(CommandNames))]
    [InlineData("SaveChanges")]
    [InlineData("SaveChangesAsync")]
    public async Task Write_InASecondGivenTransaction_ChecksTheFenceAgain(string name)
    {
        await using var billing = await CreateAsync(1);
        await billing.Database.OpenConnectionAsync();
        await billing.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await WriteAsync();
            await using var latest = await CreateAsync(1);

            await Assert.ThrowsAsync<LockLostException>(WriteAsync);
        });

        async Task WriteAsync()
        {
            await using var given = await billing.Database.GetDbConnection().BeginTransactionAsync();
            _ = name.EndsWith("Async", StringComparison.Ordinal)
                ? await billing.Database.UseTransactionAsync(given)
                : billing.Database.UseTransaction(given);
            (await billing.ReadAsync(1)).Total++;
            await (name switch
            {
                "SaveChanges" => Task.FromResult(billing.SaveChanges()),
                "SaveChangesAsync" => billing.SaveChangesAsync(),
                _ => Commands[name](billing),
            });
            await given.CommitAsync();
        }
    }

    [SkippableFact]
    public async Task Command_AfterAGivenTransactionHasEnded_IsRefused()
    {
        await using var stale = await CreateAsync(1);
        await stale.Database.OpenConnectionAsync();
        await using var given = await stale.Database.GetDbConnection().BeginTransactionAsync();
        await stale.Database.UseTransactionAsync(given);
        await given.CommitAsync();
        await using var latest = await CreateAsync(1);

        await Assert.ThrowsAsync<InvalidOperationException>(() => stale.Database.ExecuteSqlRawAsync(Delete));

        Assert.Equal(100, await SumAsync());
    }

    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Save_AfterOneOfItsReleasedLocksHasALaterHolder_IsRefused(int id)
    {
        ILockHandle[] handles = [await _system.LockAsync(2), await _system.LockAsync(1)];
        await using var billing = await _pool.CreateFencedAsync([.. handles, handles[0]]);
        (await billing.ReadAsync(1)).Total++;
        await billing.SaveChangesAsync();
        await Task.WhenAll(handles.Select(static handle => handle.DisposeAsync().AsTask()));
        await using var later = await CreateAsync(id);

        billing.ChangeTracker.Clear();
        billing.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
        billing.Add(new Billing.Progress());

        Assert.Equal($"invoices/{id}", Assert.Throws<LockLostException>(() => billing.SaveChanges()).Key.Value);
        await Assert.ThrowsAsync<LockLostException>(() => billing.SaveChangesAsync());
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CreateAndSave_ThatAStrategyRetries_CheckTheFenceInEachAttempt(bool isOvertaken)
    {
        var fault = new FailingOpen { BeforeFailure = static () => Task.CompletedTask };
        var options = _system.Options().AddInterceptors(fault).ReplaceService<IExecutionStrategyFactory, Retries>();
        await using var handle = await _system.LockAsync(1);
        await using var billing = await new PooledDbContextFactory<Billing>(options.Options).CreateFencedAsync(handle);
        (await billing.ReadAsync(1)).Lines.Clear();
        fault.BeforeFailure = async () => await (await CreateAsync(isOvertaken ? 1 : 2)).DisposeAsync();

        var error = await Record.ExceptionAsync(() => billing.SaveChangesAsync());

        Assert.Null(fault.BeforeFailure);
        Assert.Equal(isOvertaken ? typeof(LockLostException) : null, error?.GetType());
        Assert.Equal(isOvertaken ? 100 : 0, await SumAsync());
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Save_OfAContextFromBeforeAnUpgrade_IsAcceptedUntilALaterHolderStarts(bool isSynchronous)
    {
        await using var handle = await _system.LockUpgradeableAsync(1);
        await using var first = await _pool.CreateFencedAsync(handle);
        var invoice = await first.ReadAsync(1);
        Assert.True(await handle.TryUpgradeAsync());
        await using var second = await _pool.CreateFencedAsync(handle);

        await SaveAsync();
        await using var later = await CreateAsync(1);
        await Assert.ThrowsAsync<LockLostException>(SaveAsync);

        Assert.Equal(1, (await _system.StoredAsync(1)).Total);

        Task SaveAsync()
        {
            invoice.Total++;
            return isSynchronous ? Task.FromResult(first.SaveChanges()) : first.SaveChangesAsync();
        }
    }

    [SkippableFact]
    public async Task Save_AfterAnUpgrade_LeavesTheEarlierTokenValidAsInRelease09()
    {
        await using var handle = await _system.LockUpgradeableAsync(1);
        await using var created = await _pool.CreateFencedAsync(handle);
        await using var fenced = _system.Open();
        await fenced.FenceAsync(handle);
        Assert.True(await handle.TryUpgradeAsync());

        foreach (var billing in new[] { created, fenced })
        {
            (await billing.ReadAsync(1)).Total++;
            await billing.SaveChangesAsync();
        }

        Assert.Equal(2, (await _system.StoredAsync(1)).Total);
    }

    [SkippableFact]
    public async Task Save_AfterItsHandleHasAcquiredTheLockAgain_IsRefused()
    {
        var handle = new ReacquiringHandle { Current = await _system.LockAsync(1) };
        await using var stale = await _pool.CreateFencedAsync(handle);
        (await stale.ReadAsync(1)).Total++;
        _system.ExpireLocks();
        handle.Current = await _system.LockAsync(1);
        await using var latest = await _pool.CreateFencedAsync(handle);

        await Assert.ThrowsAsync<LockLostException>(() => stale.SaveChangesAsync());
    }

    [SkippableFact]
    public async Task Create_InsideATransactionOfTheSameHandle_ReadsAtOnceAndSavesAfterwards()
    {
        await using var handle = await _system.LockAsync(1);
        await using var outer = await _pool.CreateConcurrentFencedAsync(handle);
        Billing? inner = null;

        await outer.InTransactionAsync(isSynchronous: false, async () =>
        {
            inner = await _pool.CreateConcurrentFencedAsync(handle);
            (await inner.ReadAsync(1)).Total++;
        });

        await using var nested = inner!;
        await nested.SaveChangesAsync();
        Assert.Equal(1, (await _system.StoredAsync(1)).Total);
    }

    [SkippableFact]
    public async Task Create_AfterAnUpgradeInsideATransaction_FailsAtOnceAndSaysWhy()
    {
        await using var handle = await _system.LockUpgradeableAsync(1);
        await using var outer = await _pool.CreateConcurrentFencedAsync(handle);

        await outer.InTransactionAsync(isSynchronous: false, async () =>
        {
            Assert.True(await handle.TryUpgradeAsync());
            var error = await Assert.ThrowsAsync<InvalidOperationException>(
                () => _pool.CreateConcurrentFencedAsync(handle));
            Assert.Contains("has an open transaction", error.Message, StringComparison.Ordinal);
        });

        await using var afterwards = await _pool.CreateFencedAsync(handle);
    }

    [SkippableFact]
    public async Task Create_OfAConcurrentContextInsideAnOrdinaryOne_FailsAtOnceAndSaysWhy()
    {
        await using var handle = await _system.LockAsync(1);
        await using var outer = await _pool.CreateFencedAsync(handle);

        await outer.InTransactionAsync(isSynchronous: false, async () =>
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(
                () => _pool.CreateConcurrentFencedAsync(handle));
            Assert.EndsWith("CreateConcurrentFencedAsync too.", error.Message, StringComparison.Ordinal);
        });
    }

    [SkippableFact]
    public async Task Save_AfterItsFenceRowWasDeleted_StoresTheTokenAgain()
    {
        await using var stale = await _pool.CreateConcurrentFencedAsync(await _system.LockAsync(1));
        _system.ExpireLocks();
        await using var latest = await _pool.CreateConcurrentFencedAsync(await _system.LockAsync(1));
        await using var connection = await database.OpenAsync();
        await Database.ExecuteAsync(connection, "DELETE FROM lock_fences");

        (await stale.ReadAsync(1)).Total = 1;
        (await latest.ReadAsync(1)).Total = 2;
        await latest.SaveChangesAsync();

        await Assert.ThrowsAsync<LockLostException>(() => stale.SaveChangesAsync());
    }

    [SkippableFact]
    public async Task Context_ThatReturnsToItsPool_ForgetsItsLock()
    {
        var used = await CreateAsync(1);
        await using var later = await CreateAsync(1);
        await used.DisposeAsync();

        await using var again = await _pool.CreateDbContextAsync();

        Assert.Same(used, again);
        Assert.Equal(4, await again.Lines.ExecuteDeleteAsync());
        await _system.ChangeAsync(again, 2, static invoice => invoice.Total++);
    }

    [SkippableFact]
    public async Task Fence_OfAnotherLock_IsRefused()
    {
        await using var billing = await CreateAsync(1);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => _system.FenceAsync(billing, 2));

        Assert.Contains("Pass all handles", error.Message, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task Create_ForAStaleHolder_ThrowsAndDisposesOfTheContext()
    {
        await using var stale = await _system.LockAsync(1);
        await using var later = await CreateAsync(1);
        var billing = _system.Open();

        await Assert.ThrowsAsync<LockLostException>(() => new Factory(() => billing).CreateFencedAsync(stale));

        Assert.Throws<ObjectDisposedException>(() => billing.SaveChanges());
    }

    [SkippableFact]
    public async Task Create_WithAUsedContext_IsRefused()
    {
        await using var handle = await _system.LockAsync(1);
        Func<Billing, Task>[] uses =
            [one => one.ReadAsync(1), one => one.FenceAsync(handle), one => one.Database.BeginTransactionAsync()];
        foreach (var use in uses)
        {
            var used = _system.Open();
            await use(used);

            var error = await Assert.ThrowsAsync<InvalidOperationException>(
                () => new Factory(() => used).CreateFencedAsync(handle));

            Assert.Contains("needs a new context", error.Message, StringComparison.Ordinal);
        }
    }

    [SkippableFact]
    public async Task Create_WithHandlesThatCannotFence_IsRefused()
    {
        var clock = new SimClock();
        using var service = new LocalLockService(time: clock);
        await using var locks = new LockClient(service, time: clock);
        await using var permit = await locks.AcquireAsync("pool", new AcquireOptions { Limit = 2 });
        await using var first = await _system.LockAsync(1);
        _system.ExpireLocks();
        await using var second = await _system.LockAsync(1);

        await Assert.ThrowsAsync<InvalidOperationException>(() => _pool.CreateFencedAsync(permit));
        await Assert.ThrowsAsync<ArgumentException>(() => _pool.CreateFencedAsync([]));
        await Assert.ThrowsAsync<ArgumentException>(() => _pool.CreateFencedAsync([first, null!]));
        await Assert.ThrowsAsync<ArgumentException>(() => _pool.CreateFencedAsync([first, second]));
    }

    [SkippableFact]
    public async Task CreateAndWrites_InATransactionScope_AreRefused()
    {
        await using var billing = await CreateAsync(1);
        billing.Add(new Billing.Progress());
        using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);

        await Assert.ThrowsAsync<InvalidOperationException>(() => CreateAsync(2));
        await Assert.ThrowsAsync<InvalidOperationException>(() => billing.SaveChangesAsync());
        await Assert.ThrowsAsync<InvalidOperationException>(() => billing.Database.ExecuteSqlRawAsync(Delete));
    }

    private async Task<Billing> CreateAsync(int id)
    {
        _system.ExpireLocks();
        return await _pool.CreateFencedAsync(await _system.LockAsync(id));
    }

    private async Task<long> SumAsync() => (await _system.StoredAsync(1)).Lines.Sum(static line => line.Amount);

    private sealed class Factory(Func<Billing> create) : IDbContextFactory<Billing>
    {
        public Billing CreateDbContext() => create();
    }

    private sealed class Retries(ExecutionStrategyDependencies dependencies)
        : ExecutionStrategy(dependencies, maxRetryCount: 1, TimeSpan.Zero), IExecutionStrategyFactory
    {
        public IExecutionStrategy Create() => new Retries(Dependencies);

        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }

    /// <summary>Fails to open a connection once for each callback that it is given.</summary>
    private sealed class FailingOpen : DbConnectionInterceptor
    {
        public Func<Task>? BeforeFailure { get; set; }

        public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection,
            ConnectionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            if (BeforeFailure is not { } callback)
            {
                return result;
            }

            BeforeFailure = null;
            await callback();
            throw new TimeoutException();
        }
    }
}
