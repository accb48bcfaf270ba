using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace LockActors.EntityFrameworkCore;

/// <summary>Decides which fencing tokens one context checks, and which of its steps are refused.</summary>
internal interface IContextFences
{
    /// <summary>The use of the context that these fences belong to. A pooled context has a new id each time.</summary>
    DbContextId Id { get; }

    /// <summary>Whether a transaction has any token to check now.</summary>
    bool HasTokens { get; }

    /// <summary>Whether only a concurrency conflict keeps the current save from writing a stale change.</summary>
    bool NeedsConflictToFail { get; }

    /// <summary>Prepares or refuses a save.</summary>
    /// <returns>Whether tokens are due that an open transaction may not have checked.</returns>
    ValueTask<bool> BeginSaveAsync(bool isAsync, CancellationToken cancellationToken);

    /// <summary>Checks the tokens in a transaction, and locks their rows. Throws for a stale token, unless a later step
    /// will.</summary>
    /// <param name="isBeginning">Whether the context is beginning the transaction.</param>
    ValueTask CheckAsync(
        DbTransaction transaction, bool isBeginning, bool isAsync, CancellationToken cancellationToken);

    /// <summary>Throws if the context may not run a command now.</summary>
    void CheckCommand(CommandSource source);

    /// <summary>Throws if the context may not commit its transaction.</summary>
    void CheckCommit();
}
