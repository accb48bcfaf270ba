using System.Text.Json;
using LockActors.Actors;
using LockActors.Client;
using LockActors.Redis;
using LockActors.TestKit;
using LockActors.TestKit.Histories;
using Microsoft.Extensions.Logging;

namespace LockActors.Chaos;

/// <summary>A client process. It takes locks in every mode that its way has, reads them, and saves and revokes some,
/// until it reads a line. It prints a call whenever it learns more of it, because it may be killed at any moment.
/// </summary>
internal sealed class Load(string name, ILockService service, LockClient client, LockMode[] modes, bool isHealthy)
{
    public const string ClusterInstance = "cluster";

    /// <summary>Also the longest one, and the usual grace period: so exclusion needs no fast machine.</summary>
    public static readonly TimeSpan Ttl = new RedisLeaseOptions().GracePeriod;

    private static readonly TimeSpan StoreTimeout = new RedisLeaseOptions().CommandTimeout;

    private const int Workers = 4;
    private const int Limit = 3;
    private const int Turns = 12;
    private const string LoopKey = "loops";

    /// <summary>A key with a mode is mostly taken in that mode, so that holders meet.</summary>
    private static readonly (string Name, LockMode? Mode)[] Keys =
    [
        ("writers", LockMode.Exclusive), ("readers", LockMode.Shared), ("permits", LockMode.Semaphore),
        ("mixed/1", null), ("mixed/2", null),
    ];

    private readonly SavedLocks _saved = new(name, service, client, isHealthy, Print);

    private readonly Task _end = Task.Factory.StartNew(
        static () => Console.ReadLine(), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Little is promised of a key after a revoke with an unknown outcome, so this one changes.</summary>
    private static string RevokedKey => $"revoked/{(long)RealTime.Now.TotalSeconds / 20}";

    private TimeSpan LeaseTtl => isHealthy ? HealthyRun.Limits.MaxTtl : Ttl;

    /// <summary>The clients of the cluster share one lock service.</summary>
    private string Instance => service is LocalLockService ? name : ClusterInstance;

    public static async Task RunAsync(string name, int seed, string[] way)
    {
        var warmsUp = way is [WarmUp.Flag, ..];
        way = warmsUp ? way[1..] : way;
        var isHealthy = way is [HealthyRun.Flag, ..];
        way = isHealthy ? way[1..] : way;
        using var errors = new LogLines(isHealthy ? LogLevel.Warning : LogLevel.Critical) { HasTimes = true };
        var service = await ClientRoute.ConnectAsync(way, errors, isHealthy);
        var modes = ClientRoute.ModesOf(way);
        using var client = new LockClient(service, log: new Logger<LockClient>(errors));
        var (load, random) = (new Load(name, service, client, modes, isHealthy), new Random(seed));
        await (warmsUp ? WarmUp.RunAsync(client, name, modes, load.LeaseTtl) : Task.CompletedTask);
        Console.WriteLine("ready");
        var work = load.WorkAsync(random, errors);
        await (isHealthy
            ? Task.WhenAll(work, new QueueLoad(name, load.Instance, service, Print).RunAsync(load._end))
            : JobLoad.RunAsync(service, work));
        foreach (var line in isHealthy ? errors.All : [])
        {
            Console.WriteLine($"{HealthyRun.WarningPrefix}{line.ReplaceLineEndings(" ")}");
        }

        Console.WriteLine("over");
        await Task.Run(Console.ReadLine);
    }

    private static void Print(Call call) => Console.WriteLine(JsonSerializer.Serialize(call));

    private async Task WorkAsync(Random random, LogLines errors)
    {
        await foreach (var work in Task.WhenEach(
            Enumerable.Range(0, Workers).Select(worker => WorkAsync(worker, new Random(random.Next())))
                .Append(OperateAsync(new Random(random.Next()), errors))
                .Concat(modes.Concat(modes).Select((mode, worker) => SaveAsync(worker, mode, new(random.Next()))))
                .Append(_saved.PresentEndedAsync(new Random(random.Next()), _end))
                .Append(isHealthy ? Task.CompletedTask : Bursts.RunAsync(client, modes, new(random.Next()), _end))))
        {
            await work;
        }

        await Task.WhenAll(Keys.Select(key => TakeAtLastAsync(key.Name)).Append(TakeAtLastAsync(LoopKey)));
    }

    private async Task WorkAsync(int worker, Random random)
    {
        while (!_end.IsCompleted)
        {
            var (key, usual) = random.Next(6) == 0 ? (RevokedKey, null) : Keys[random.Next(Keys.Length)];
            var mode = usual is { } own && modes.Contains(own) && random.Next(8) > 0
                ? own
                : modes[random.Next(modes.Length)];
            var options = new AcquireOptions
            {
                Ttl = Ttl,
                Wait = TimeSpan.FromMilliseconds(random.Next(4) == 0 ? 0 : random.Next(3000)),
                Mode = mode,
                Limit = mode == LockMode.Semaphore ? Limit : 0,
                Permits = mode == LockMode.Semaphore ? random.Next(1, Limit) : 1,
                KeepIdle = mode == LockMode.Exclusive && random.Next(4) == 0 ? Ttl / 6 : TimeSpan.Zero,
            };
            options = isHealthy ? HealthyRun.Adapt(options, random) : options;
            var longestHold = isHealthy ? HealthyRun.LongestHoldMs : random.Next(16) == 0 ? 4000 : 60;
            var saving = random.Next(key == RevokedKey ? 2 : 8) == 0 ? SavedLockUse.Resume : SavedLockUse.None;
            var reenters = mode == LockMode.Exclusive && saving == SavedLockUse.None && random.Next(4) == 0;
            var asked = reenters
                ? options with { ReentrancyScope = ReentrancyScope.New(), KeepIdle = TimeSpan.Zero }
                : options;
            await TakeAsync($"{name}.{worker}", key, asked, random.Next(longestHold), saving);
            await RealTime.PassAsync(random.Next(100));
            if (mode == LockMode.Exclusive && random.Next(3) == 0)
            {
                await LoopAsync($"{name}.{worker}", options);
            }
        }
    }

    /// <summary>Saves every lock. No writer and no other lock service wants the keys of these readers and permits, so
    /// their shared leases outlive silos.</summary>
    private async Task SaveAsync(int worker, LockMode mode, Random random)
    {
        var key = $"saved/{Instance}/{(mode == LockMode.Upgradeable ? LockMode.Shared : mode)}";
        var options = new AcquireOptions
        {
            Ttl = LeaseTtl,
            Wait = TimeSpan.Zero,
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 2 : 0,
        };
        while (!_end.IsCompleted)
        {
            var saving = !isHealthy && random.Next(8) == 0 ? SavedLockUse.Abandon : SavedLockUse.Resume;
            await TakeAsync($"{name}.saver{worker}", key, options, random.Next(isHealthy ? 200 : 3000), saving);
            await RealTime.PassAsync(random.Next(300));
        }
    }

    /// <summary>A lease stays in its client only while no other one waits, so loops have a quieter key.</summary>
    private async Task LoopAsync(string worker, AcquireOptions options)
    {
        var left = Turns;
        while (left > 0 && await TakeAsync(worker, LoopKey, options, 0))
        {
            left--;
        }
    }

    /// <summary>When the faults are over, no client may be shut out of any key.</summary>
    private Task TakeAtLastAsync(string key) => Poll.UntilAsync(
        () => TakeAsync(name, key, new AcquireOptions { Ttl = LeaseTtl, Wait = LeaseTtl }, 1),
        $"'{key}' after the last fault",
        TimeSpan.FromMinutes(2));

    private async Task<bool> TakeAsync(
        string worker, string key, AcquireOptions options, int milliseconds, SavedLockUse saving = SavedLockUse.None)
    {
        var call = new Call(worker, key, Enum.Parse<Verb>($"{options.Mode}"), RealTime.Now)
        {
            Ttl = LeaseTtl,
            Wait = options.Wait,
            Instance = Instance,
            Limit = options.Limit,
            Permits = options.Permits,
        };
        ILockHandle? handle = null;
        SavedLock? saved = null;
        try
        {
            handle = await client.TryAcquireAsync(key, options);
            call.Answer = Answer.No;
            if (handle is not null)
            {
                await HoldAsync(call, handle, saving == SavedLockUse.None ? milliseconds : 0);
                if (saving != SavedLockUse.None)
                {
                    saved = await handle.DetachAsync();
                    handle = await HoldSavedAsync(call, saved, saving, milliseconds) ?? handle;
                }
                else if (!options.ReentrancyScope.IsNone && await TryReenterAsync(call, options, handle) is { } inner)
                {
                    // The inner hold alone must keep the lock.
                    (var outer, handle) = (handle, inner);
                    call.Failure ??= await DisposeAsync(outer) ? null : "the outer hold may remain";
                    await (RealTime.Now < call.Until ? KeepAsync(call, inner, milliseconds) : Task.CompletedTask);
                }
                else if (call.Verb == Verb.Upgradeable && await TryUpgradeAsync(call, handle) is { } writer)
                {
                    End(call);
                    await HoldAsync(call = writer, handle, milliseconds);
                }
            }
        }
        catch (LockException error) when (error is LockUnavailableException or LockLostException)
        {
            call.Failure = error.Message;
            call.Freed = RealTime.Now + LeaseTtl;
        }

        End(call);
        if (handle is not null)
        {
            await ReleaseAsync(call, handle, options.KeepIdle);
        }

        if (saved is not null)
        {
            _saved.AddEnded(saved, call);
        }

        return handle is not null;
    }

    /// <returns>A further handle of the same lease; null if that lease has ended.</returns>
    private async Task<ILockHandle?> TryReenterAsync(Call call, AcquireOptions options, ILockHandle outer)
    {
        var next = new Call(call.Client, call.Key, call.Verb, RealTime.Now) { Ttl = call.Ttl, Instance = Instance };
        var inner = await client.TryAcquireAsync(call.Key, options with { Wait = TimeSpan.Zero });
        Xunit.Assert.True(!isHealthy || inner?.Token == outer.Token, $"'{call.Key}' was not re-entered.");
        if (inner is null || inner.Token == outer.Token)
        {
            return inner;
        }

        await HoldAsync(next, inner, 0);
        End(next);
        await ReleaseAsync(next, inner, keepIdle: TimeSpan.Zero);
        return null;
    }

    /// <returns>The resumed handle; null if the lock is left to expire.</returns>
    private async Task<ILockHandle?> HoldSavedAsync(Call call, SavedLock saved, SavedLockUse saving, int milliseconds)
    {
        var handle = saving == SavedLockUse.Resume ? await _saved.TryResumeAsync(saved, call) : null;
        if (handle is null)
        {
            call.Failure = "not resumed";
        }
        else if (RealTime.Now < call.Until)
        {
            // One call cannot record a hold whose validity has a gap.
            await KeepAsync(call, handle, milliseconds);
        }

        return handle;
    }

    /// <returns>The call of the writer; null if the upgrade was refused.</returns>
    private static async Task<Call?> TryUpgradeAsync(Call reader, ILockHandle handle)
    {
        var writer = new Call(reader.Client, reader.Key, Verb.Exclusive, RealTime.Now)
        {
            Ttl = reader.Ttl,
            Wait = reader.Wait,
            Instance = reader.Instance,
            MayPass = true,
        };
        try
        {
            if (await handle.TryUpgradeAsync(reader.Wait))
            {
                return writer;
            }
        }
        catch (LockException)
        {
            // It has stood in the queue all the same.
            End(writer);
            throw;
        }

        writer.Answer = Answer.No;
        End(writer);
        return null;
    }

    private async Task ReleaseAsync(Call call, ILockHandle handle, TimeSpan keepIdle)
    {
        var mayHaveFailed = !await DisposeAsync(handle) || call.Failure is not null;
        var now = RealTime.Now;
        call.Freed = mayHaveFailed ? now + LeaseTtl : now;
        call.CachedUntil = keepIdle > TimeSpan.Zero ? now + keepIdle + StoreTimeout : null;
        Print(call);
    }

    /// <summary>Disposing does not report a store call that timed out. Nor does it wait for the release of a lease
    /// whose validity has just ended.</summary>
    /// <returns>False if the hold may stay until it expires.</returns>
    private async Task<bool> DisposeAsync(ILockHandle handle)
    {
        var (begun, validFor) = (RealTime.Now, handle.ValidFor);
        await handle.DisposeAsync();
        var took = RealTime.Now - begun;
        return isHealthy || (took < StoreTimeout && took < validFor);
    }

    private static Task HoldAsync(Call call, ILockHandle handle, int milliseconds)
    {
        (call.Answered, call.Answer, call.Token) = (RealTime.Now, Answer.Yes, handle.Token.Value);
        return KeepAsync(call, handle, milliseconds);
    }

    /// <summary>A holder that is killed or frozen counts until the end of the validity that it was told last.</summary>
    private static async Task KeepAsync(Call call, ILockHandle handle, int milliseconds)
    {
        const int Step = 200;
        for (var left = milliseconds; left >= 0; left -= Step)
        {
            // In this order, so that a pause between the two makes the validity no longer.
            var (now, validFor) = (RealTime.Now, handle.ValidFor);
            if (validFor <= TimeSpan.Zero)
            {
                call.Failure = "lost";
                return;
            }

            (call.Until, call.ValidFor) = (now + validFor, validFor > call.ValidFor ? validFor : call.ValidFor);
            Print(call);
            await (left > 0 ? RealTime.PassAsync(Math.Min(left, Step)) : Task.CompletedTask);
        }
    }

    private static void End(Call call)
    {
        call.Answered ??= RealTime.Now;
        call.End(RealTime.Now);
        Print(call);
    }

    private async Task OperateAsync(Random random, LogLines errors)
    {
        while (!_end.IsCompleted)
        {
            await RealTime.PassAsync(random.Next(isHealthy ? 40 : 400));
            Xunit.Assert.True(isHealthy || errors.All.IsEmpty, string.Join('\n', errors.All));
            var revokes = !isHealthy && random.Next(25) == 0;
            var key = revokes ? RevokedKey : Keys[random.Next(Keys.Length)].Name;
            var call = new Call(name, key, Verb.Get, RealTime.Now);
            LockSnapshot? shown = null;
            try
            {
                shown = await service.GetAsync(call.Key);
                call.Answer = shown.State == LockState.Free ? Answer.No : Answer.Yes;
                call.Token = shown.Holder?.Token.Value;
            }
            catch (LockUnavailableException error)
            {
                call.Failure = error.Message;
            }

            End(call);
            if (revokes && shown?.Holder is { } holder)
            {
                await RevokeAsync(call.Key, holder.Token);
            }
        }
    }

    /// <summary>"Not held" stays an unknown outcome: it also answers the repeat of a revoke that happened.</summary>
    private async Task RevokeAsync(string key, FencingToken token)
    {
        var call = new Call(name, key, Verb.Revoke, RealTime.Now) { Token = token.Value, Instance = Instance };
        Print(call);
        if (await service.RevokeAsync(key, token) == RevokeOutcome.Revoked)
        {
            Print(call with { Answer = Answer.Yes, Answered = RealTime.Now, Until = RealTime.Now + Ttl });
        }
    }
}
