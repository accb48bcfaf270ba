using LockActors.Client;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Simulation;

/// <summary>Writes down the calls of clients and what their handles say, in true time.</summary>
internal sealed class Holders(SimulationRun run)
{
    /// <summary>What a client does in the background, such as undoing a cancelled acquire or giving back a cached
    /// lease, takes a few messages and store calls of at most 20 ms each.</summary>
    private static readonly TimeSpan BackgroundWork = TimeSpan.FromMilliseconds(200);

    private readonly Stamps _stamps = new(() => run.Simulator.Now);
    private readonly Dictionary<ILockHandle, (Call Call, Node Process)> _open = [];

    public List<Call> History { get; } = [];

    public int Grants { get; private set; }

    /// <summary>Whether an acquire, a revoke or a release is under way, or the background work that follows a wait.
    /// </summary>
    public bool HasOpenCall => History.Exists(call => call.Verb != Verb.Resume
        && (call.Answered is null || call.Freed == TimeSpan.MaxValue
            || (call.Wait > TimeSpan.Zero && run.Simulator.Now < call.Answered + BackgroundWork)));

    public static Verb VerbOf(LockMode mode) => Enum.Parse<Verb>($"{mode}");

    /// <summary>Acquires the lock, and records the call whatever comes of it.</summary>
    public async Task<ILockHandle?> TryAcquireAsync(Worker worker, AcquireOptions options, CancellationToken cancel)
    {
        var call = Add(new Call(worker.Name, Some.Key.Value, VerbOf(options.Mode), _stamps.Next())
        {
            Ttl = options.Ttl,
            Wait = options.Wait,
            Limit = options.Limit,
            Permits = options.Permits,
            Instance = $"{worker.Process}",
        });
        run.Trail?.Add($"{worker.Name} asks for {options.Mode} ({options.Permits}), wait {options.Wait}");
        var handle = await AnswerAsync(call, worker.Client.TryAcquireAsync(Some.Key, options, cancel));
        if (handle is null)
        {
            Refuse(call);
            return null;
        }

        Grants++;
        run.Trail?.Add($"{worker.Name} holds {handle.Token} ({handle.Mode}) for {handle.ValidFor}");
        Read();
        Open(call, handle, worker.Process);
        return handle;
    }

    /// <summary>Records an upgrade as a waiter. If it succeeds, <see cref="Read"/> finds the writer.</summary>
    public async Task TryUpgradeAsync(Worker worker, ILockHandle handle, TimeSpan wait)
    {
        var asked = _stamps.Next();
        var call = Add(new(worker.Name, Some.Key.Value, Verb.Exclusive, asked) { Wait = wait, MayPass = true });
        run.Trail?.Add($"{worker.Name} upgrades, wait {wait}");
        var isUpgraded = await AnswerAsync(call, handle.TryUpgradeAsync(wait));
        Read();
        if (isUpgraded)
        {
            call.Answered = _stamps.Next();
        }
        else
        {
            Refuse(call);
        }
    }

    public Call GrantOf(ILockHandle handle)
    {
        Read();
        return _open[handle].Call;
    }

    /// <summary>Detaches a handle. Its hold lasts for the validity that it had.</summary>
    public async Task<bool> TryDetachAsync(ILockHandle handle)
    {
        Read();
        try
        {
            await handle.DetachAsync();
            run.Trail?.Add($"{_open[handle].Call.Client} has detached {handle.Token}");
            return _open.Remove(handle);
        }
        catch (Exception error) when (error is LockLostException or LockUnavailableException)
        {
            return false;
        }
    }

    /// <summary>Resumes a detached lock, which continues the hold of its grant.</summary>
    public async Task<ILockHandle?> TryResumeAsync(Worker worker, SavedLock saved, Call grant)
    {
        ILockHandle? handle = null;
        var call = await PresentAsync(worker, new(grant), async () =>
        {
            handle = await worker.Client.TryResumeAsync(saved, new() { Wait = Timeout.InfiniteTimeSpan });
            return handle is null ? Answer.No : Answer.Yes;
        });
        if (!run.Log.HasFault(grant.Asked, run.Simulator.Now))
        {
            call.Presented = new(grant) { ValidUntil = grant.Until, EndedAt = grant.Freed };
        }

        if (handle is not null)
        {
            _open[handle] = (grant, worker.Process);
            Read();
        }

        return handle;
    }

    /// <summary>Records a resume, or a renewal by lease id.</summary>
    public async Task<Call> PresentAsync(Worker worker, PresentedLease lease, Func<Task<Answer>> present)
    {
        var call = Add(new(worker.Name, Some.Key.Value, Verb.Resume, _stamps.Next()) { Presented = lease });
        try
        {
            call.Answer = await present();
        }
        catch (LockUnavailableException error)
        {
            call.Failure = error.Message;
        }

        run.Trail?.Add($"{worker.Name} has presented the {lease.State} {lease.Grant}: {call.Answer}");
        call.Answered = _stamps.Next();
        return call;
    }

    /// <summary>Revokes the fencing token of a grant.</summary>
    /// <returns>Whether it certainly did.</returns>
    public async Task<bool> RevokeAsync(Worker worker, ILockService service, Call grant)
    {
        var call = Add(new(worker.Name, Some.Key.Value, Verb.Revoke, _stamps.Next()) { Token = grant.Token });
        var outcome = await service.RevokeAsync(Some.Key, new FencingToken(grant.Token!.Value));
        call.Answered = _stamps.Next();
        call.Until = call.Answered.Value + BackgroundWork;

        // A revoke that is repeated after a crash finds nothing, although its first attempt took effect.
        call.Answer = outcome == RevokeOutcome.Revoked ? Answer.Yes
            : outcome == RevokeOutcome.NotHeld && !run.Log.HasFault(call.Asked, call.Until) ? Answer.No
            : Answer.Unknown;
        return call.Answer == Answer.Yes;
    }

    /// <summary>Reads the state of the lock.</summary>
    public async Task GetAsync(Worker worker, ILockService service)
    {
        var call = Add(new(worker.Name, Some.Key.Value, Verb.Get, _stamps.Next()));
        var shown = await service.GetAsync(Some.Key);
        run.Trail?.Add($"{worker.Name} is shown {shown.State} {shown.Holder?.Token}");
        call.Answered = _stamps.Next();
        call.Answer = shown.State == LockState.Free ? Answer.No : Answer.Yes;
        call.Token = shown.Holder?.Token.Value;
    }

    /// <summary>A client outside the service holds the lock until a moment.</summary>
    public void BeginOutside(TimeSpan until)
    {
        Read();
        var now = _stamps.Next();
        Add(new("a foreign client", Some.Key.Value, Verb.Exclusive, now)
        {
            Answered = now,
            Answer = Answer.Yes,
            Until = until,
        });
    }

    /// <summary>Releases the lock in one of the two ways, and records when that completed.</summary>
    public async Task ReleaseAsync(ILockHandle handle, bool disposes, TimeSpan keepIdle)
    {
        var call = End(handle);
        call.Failure = handle.IsHeld ? null : "lost";
        call.Freed = TimeSpan.MaxValue;
        if (disposes)
        {
            await handle.DisposeAsync();
        }
        else if (!await handle.ReleaseAsync())
        {
            call.Failure = "was told at its release that it did not hold the lock";
        }

        run.Trail?.Add($"{call.Client} has released {handle.Token}");

        call.Freed = _stamps.Next();
        call.CachedUntil = keepIdle > TimeSpan.Zero ? call.Freed + (keepIdle * 1.01) + BackgroundWork : null;
    }

    /// <summary>The holders' process is gone.</summary>
    public void End(Node process)
    {
        _open.Keys.Where(handle => _open[handle].Process == process).ToList().ForEach(handle => End(handle));

        // Its open calls never complete. What they leave behind is the aftermath of the fault.
        var now = _stamps.Next();
        History.FindAll(call => call.Client.StartsWith($"{process}.", StringComparison.Ordinal)
            && (call.Answered is null || call.Freed == TimeSpan.MaxValue)).ForEach(call => call.Freed = now);
    }

    /// <summary>Reads all handles anew: renewals have prolonged their validity, or ended it.</summary>
    public void Read()
    {
        var now = _stamps.Next();
        foreach (var (handle, (call, process)) in _open.ToArray())
        {
            if (!handle.IsHeld)
            {
                call.End(now);
            }
            else if (VerbOf(handle.Mode) != call.Verb || handle.Token.Value != call.Token)
            {
                call.Until = now;
                Open(Add(call with { Verb = VerbOf(handle.Mode), Asked = now }), handle, process);
            }
            else
            {
                Prolong(call, handle, process);
            }
        }
    }

    private void Prolong(Call call, ILockHandle handle, Node process)
    {
        var inherited = run.Store.LongestInheritedTtl(since: call.Asked);
        call.Ttl = inherited > call.Ttl ? inherited : call.Ttl;
        call.Until = process.EndOf(handle.ValidFor);
        call.ValidFor = handle.ValidFor > call.ValidFor ? handle.ValidFor : call.ValidFor;
    }

    private async Task<T> AnswerAsync<T>(Call call, ValueTask<T> answer)
    {
        try
        {
            return await answer;
        }
        catch (Exception error)
        {
            run.Trail?.Add($"{call.Client} is thrown {error.GetType().Name}");
            call.Answered = _stamps.Next();
            call.Freed = call.Answered + BackgroundWork;
            call.Failure = error is OperationCanceledException ? null : error.Message;
            throw;
        }
    }

    private void Refuse(Call call)
    {
        run.Trail?.Add($"{call.Client} is refused");
        call.Answered = _stamps.Next();
        call.Answer = Answer.No;
    }

    private void Open(Call call, ILockHandle handle, Node process)
    {
        call.Answered = _stamps.Next();
        call.Answer = Answer.Yes;
        call.Token = handle.Token.Value;
        Prolong(call, handle, process);
        _open[handle] = (call, process);
    }

    private Call End(ILockHandle handle)
    {
        Read();
        _open.Remove(handle, out var open);
        run.Trail?.Add($"{open.Call.Client} releases {handle.Token}, held {handle.IsHeld}");
        open.Call.End(_stamps.Next());
        return open.Call;
    }

    private Call Add(Call call)
    {
        History.Add(call);
        return call;
    }
}
