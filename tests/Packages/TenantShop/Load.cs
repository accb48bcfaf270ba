using LockActors.Client;
using LockActors.Contracts;

namespace Shop;

/// <summary>The work of an Orleans client: contended locks, semaphore permits and checkouts.</summary>
public sealed class Load(IGrainFactory grains)
{
    private const int Workers = 12, Permits = 30, Checkouts = 20, GrantsPerRound = 20;

    private readonly List<Task> _loops = [];
    private readonly List<ILockHandle> _permits = [];
    private volatile Round _round = new(0);
    private volatile CancellationTokenSource _siloLeft = new();
    private volatile bool _isStopping;

    public async Task StartAsync()
    {
        for (var number = 0; number < Permits; number++)
        {
            Tenant.Current = Tenant.Of(number);
            var options = new AcquireOptions { Limit = Permits, Wait = Patience.Wait };
            _permits.Add(await grains.GetGrain<ILockGrain>($"{Tenant.Current}/exports").AcquireAsync(options));
        }

        RequestContext.Clear();
        _loops.AddRange(Enumerable.Range(0, Workers).Select(number => Task.Run(() => WorkAsync(number))));
        _loops.AddRange(Enumerable.Range(0, Checkouts).Select(number => Task.Run(() => CheckOutAsync(number))));
    }

    /// <summary>Waits until every worker has had its lock many times, and every checkout holds a new one.</summary>
    public Task NextRoundAsync()
    {
        _round = new Round(Workers + Checkouts);
        return _round.Complete;
    }

    /// <summary>Repeats the pending calls. A silo that leaves can drop a response, and Orleans would report that only
    /// after its response timeout.</summary>
    public void RepeatPendingCalls() => Interlocked.Exchange(ref _siloLeft, new()).Cancel();

    /// <summary>Renews the permits without a tenant, so each renewal needs the context of its acquire.</summary>
    public Task RenewPermitsAsync() =>
        Task.WhenAll(_permits.Select(permit => RetryAsync(async () => await permit.RenewAsync())));

    /// <summary>Waits until the lock client has renewed every permit by itself.</summary>
    public Task WaitForRenewalsAsync() => Task.WhenAll(_permits.Select(async permit =>
    {
        TimeSpan before;
        do
        {
            before = permit.ValidFor;
            await Task.Delay(100);
        }
        while (permit.IsHeld && permit.ValidFor <= before);
    }));

    public async Task StopAsync()
    {
        _isStopping = true;
        await Task.WhenAll(_loops);
        foreach (var permit in _permits)
        {
            Counts.Add(await permit.ReleaseAsync() ? "permits kept" : "lost locks");
        }
    }

    private async Task WorkAsync(int number)
    {
        Tenant.Current = Tenant.Of(number % 2);
        var key = $"{(number % 3 == 0 ? Tenant.Shared : Tenant.Current)}/stock";
        var worker = grains.GetGrain<IWorkerGrain>($"{number}");
        while (!_isStopping)
        {
            var round = _round;
            for (var grant = 0; grant < GrantsPerRound && round == _round && !_isStopping; grant++)
            {
                await RetryAsync(() => worker.WorkAsync(key));
            }

            round.Arrive(worker);
        }
    }

    private async Task CheckOutAsync(int number)
    {
        Tenant.Current = Tenant.Of(number);
        var key = $"{Tenant.Current}/seats/{number}";
        var checkout = grains.GetGrain<ICheckoutGrain>(key);
        while (!_isStopping)
        {
            var round = _round;
            await RetryAsync(checkout.BeginAsync);
            round.Arrive(checkout);
            while (round == _round && !_isStopping)
            {
                await Task.Delay(200);
                await RetryAsync(checkout.ContinueAsync);
            }

            await RetryAsync(checkout.ConfirmAsync);
        }
    }

    private async Task RetryAsync(Func<Task> call)
    {
        while (true)
        {
            var siloLeft = _siloLeft.Token;
            try
            {
                await call().WaitAsync(siloLeft);
                return;
            }
            catch (OperationCanceledException) when (siloLeft.IsCancellationRequested)
            {
                Counts.Add("repeated calls");
            }
            catch (Exception error)
            {
                var isOfLock = error.GetType().Namespace!.StartsWith("LockActors", StringComparison.Ordinal);
                Counts.Add($"failed {(isOfLock ? "lock" : "call")} {error.GetType().Name}", error.Message);
                await Task.Delay(100);
            }
        }
    }

    /// <summary>A gate that opens when each grain has arrived once.</summary>
    private sealed class Round(int grainCount)
    {
        private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly HashSet<IGrain> _arrived = [];

        public Task Complete => _complete.Task;

        public void Arrive(IGrain grain)
        {
            lock (_arrived)
            {
                if (_arrived.Add(grain) && _arrived.Count == grainCount)
                {
                    _complete.SetResult();
                }
            }
        }
    }
}
