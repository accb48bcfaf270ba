using LockActors.Client;

namespace LockActors.EntityFrameworkCore;

/// <summary>One of the locks that a context was created for.</summary>
internal sealed class LifetimeFence(ILockHandle handle)
{
    /// <summary>Whether the handle could be upgraded when the context was created.</summary>
    public bool WasUpgradeable { get; } = handle.Mode == LockMode.Upgradeable;

    public LockKey Key { get; } = handle.Key;

    /// <summary>The handle's token when the context was created.</summary>
    public FencingToken Token { get; } = handle.TokenThatFences();

    /// <summary>The token of an upgrade since then, if any. No other change of the handle's token counts, because
    /// another implementation may have lost its lock and acquired it again.</summary>
    public FencingToken? UpgradedToken => WasUpgradeable && handle.Mode == LockMode.Exclusive ? handle.Token : null;

    /// <summary>Whether a token belongs to this acquisition.</summary>
    public bool IsOfHolder(FencingToken token) => token == Token || token == UpgradedToken;

    /// <summary>Locks the row, and returns whether it has no later holder's token. It does not store the token of an
    /// upgrade, which would refuse the holder's other users of the earlier one.</summary>
    /// <param name="stored">The row's token, if the transaction has already locked the row.</param>
    public async ValueTask<bool> IsLatestAsync(FenceRow row, FencingToken? stored)
    {
        if (stored is { } locked && locked >= Token)
        {
            return IsOfHolder(locked);
        }

        return await row.TryRaiseAsync(Token).ConfigureAwait(false)
            || (UpgradedToken is { } upgraded && await row.TryRaiseAsync(upgraded).ConfigureAwait(false));
    }
}
