using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace LockActors.EntityFrameworkCore;

/// <summary>Decides which fencing tokens one context checks, and which of its steps are refused.</summary>
internal interface IContextFences
{
    /// <summary>The use of the context that these fences belong to. A pooled context has a new id each time.</summary>
    DbContextId Id { get; }

    /// <summary>The tokens to check now, sorted by key so that two transactions cannot deadlock.</summary>
    IEnumerable<(LockKey Key, FencingToken Token)> Due { get; }

    /// <summary>Whether only a concurrency conflict keeps the current save from writing a stale change.</summary>
    bool NeedsConflictToFail { get; }

    /// <summary>Prepares or refuses a save.</summary>
    /// <returns>Whether tokens are due that an open transaction may not have checked.</returns>
    ValueTask<bool> BeginSaveAsync(bool isAsync, CancellationToken cancellationToken);

    /// <summary>Throws for a token that the fence table has refused, unless a later step will.</summary>
    /// <param name="isBeginning">Whether the context is beginning the transaction.</param>
    void OnStaleToken(LockKey key, bool isBeginning);

    /// <summary>Throws if the context may not run a command now.</summary>
    void CheckCommand(CommandSource source);

    /// <summary>Throws if the context may not commit its transaction.</summary>
    void CheckCommit();
}
