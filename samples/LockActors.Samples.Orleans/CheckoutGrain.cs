using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Samples.Orleans;

/// <summary>The checkout of one seat, which it locks from the first of its three calls to the last. Each call
/// can be retried.</summary>
internal interface ICheckoutGrain : IGrainWithStringKey
{
    Task BeginAsync();

    /// <summary>Returns false if the lock was lost.</summary>
    Task<bool> PayAsync();

    /// <summary>Releases the lock. Returns false if it was lost.</summary>
    Task<bool> ConfirmAsync();

    /// <summary>Returns the name of the silo that the grain is on.</summary>
    Task<string> WhereAsync();
}

[GenerateSerializer]
internal sealed class Checkout
{
    [Id(0)]
    public SavedLock? Lock { get; set; }

    [Id(1)]
    public bool IsConfirmed { get; set; }
}

/// <summary>Orleans may move the grain between two calls. A handle cannot move with it, but a saved lock can.</summary>
internal sealed class CheckoutGrain(ILocalSiloDetails silo) : Grain<Checkout>, ICheckoutGrain
{
    // A checkout may take 5 minutes. Nothing renews the lock while the grain is inactive, so two thirds of the TTL must
    // cover that time. MaxHold lets the lock of an abandoned checkout expire.
    private static readonly AcquireOptions Options = new()
    {
        Wait = TimeSpan.FromSeconds(25),
        Ttl = TimeSpan.FromMinutes(8),
        MaxHold = TimeSpan.FromMinutes(5),
    };

    private ILockHandle? _handle;

    private ILockGrain SeatLock => GrainFactory.GetGrain<ILockGrain>($"seats/{this.GetPrimaryKeyString()}");

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (State.Lock is { } saved)
        {
            // The result is null if the lock was lost.
            _handle = await SeatLock.TryResumeAsync(saved, cancellationToken: cancellationToken);
        }
    }

    public async Task BeginAsync()
    {
        if (State.IsConfirmed)
        {
            return;
        }

        // A repeated call must not wait for the lock that this grain holds.
        if (_handle is not { IsHeld: true })
        {
            _handle = await SeatLock.AcquireAsync(Options);
        }

        State.Lock = await _handle.SaveAsync();
        await WriteStateAsync();
    }

    public Task<bool> PayAsync() => Task.FromResult(_handle is { IsHeld: true });

    public async Task<bool> ConfirmAsync()
    {
        State.IsConfirmed |= _handle is not null && await _handle.ReleaseAsync();
        State.Lock = null;
        await WriteStateAsync();
        return State.IsConfirmed;
    }

    public Task<string> WhereAsync() => Task.FromResult(silo.Name);
}
