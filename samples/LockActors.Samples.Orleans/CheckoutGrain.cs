using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Samples.Orleans;

/// <summary>The checkout of one seat, which it locks from the first of its three calls to the last.</summary>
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
}

/// <summary>Orleans may move the grain between two calls. A handle cannot move with it, but a saved lock can.</summary>
internal sealed class CheckoutGrain(ILocalSiloDetails silo) : Grain<Checkout>, ICheckoutGrain
{
    private ILockHandle? _handle;

    private ILockGrain SeatLock => GrainFactory.GetGrain<ILockGrain>($"seats/{this.GetPrimaryKeyString()}");

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (State.Lock is { } saved)
        {
            _handle = await SeatLock.TryResumeAsync(saved, cancellationToken: cancellationToken);
        }
    }

    public async Task BeginAsync()
    {
        _handle = await SeatLock.AcquireAsync(TimeSpan.FromSeconds(25));
        State.Lock = await _handle.SaveAsync();
        await WriteStateAsync();
    }

    public Task<bool> PayAsync() => Task.FromResult(_handle is { IsHeld: true });

    public async Task<bool> ConfirmAsync()
    {
        var wasHeld = _handle is not null && await _handle.ReleaseAsync();
        await ClearStateAsync();
        return wasHeld;
    }

    public Task<string> WhereAsync() => Task.FromResult(silo.Name);
}
