using LockActors.Client;
using LockActors.Contracts;

namespace Shop;

/// <summary>Holds the lock that has this grain's key across several calls, and across activations.</summary>
public sealed class CheckoutGrain : Grain<CheckoutState>, ICheckoutGrain
{
    private ILockHandle? _handle;

    private string Key => this.GetPrimaryKeyString();

    private ILockGrain Seat => GrainFactory.GetGrain<ILockGrain>(Key);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (State.Lock is { } saved)
        {
            Tenant.Current = Tenant.OwnerOf(Key);       // a migrated grain may have no request context
            _handle = await Seat.TryResumeAsync(saved, cancellationToken: cancellationToken);
            Counts.Add("resumes");
        }
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (State.Lock is not null)
        {
            Counts.Add($"checkouts deactivated as {reason.ReasonCode}");
        }

        return Task.CompletedTask;
    }

    public async Task BeginAsync()
    {
        if (State.Lock is not null)
        {
            return;
        }

        _handle ??= await Seat.AcquireAsync(Patience.Wait);
        State = new() { Lock = await _handle.SaveAsync(), Token = _handle.FencingToken, BegunOn = RuntimeIdentity };
        await WriteStateAsync();
    }

    /// <summary>Activates the grain again if its silo has left.</summary>
    public Task ContinueAsync() => Task.CompletedTask;

    public async Task ConfirmAsync()
    {
        var begun = State;
        if (begun.Lock is null)
        {
            return;
        }

        // The state is cleared first, so that a repeated call cannot mistake the released lock for a lost one.
        State = new();
        await WriteStateAsync();
        if (_handle is null || !await _handle.ReleaseAsync() || _handle.FencingToken != begun.Token)
        {
            Counts.Add("lost locks", Key);
        }

        _handle = null;
        Counts.Add(begun.BegunOn == RuntimeIdentity ? "checkouts that stayed" : "checkouts that moved");
    }
}
