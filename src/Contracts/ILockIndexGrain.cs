using Orleans.Metadata;

namespace LockActors.Contracts;

/// <summary>Lists the locks of one silo without activating any lock grain. The grain key is the silo's address in
/// Orleans' format; use a placement hint to activate the grain on that silo.</summary>
[Alias("LockActors.ILockIndexGrain")]
[DefaultGrainType(LockGrainTypes.Index)]
public interface ILockIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns a page of the silo's locks in ordinal key order, or null if the grain is not activated on the
    /// silo that its key names.</summary>
    /// <param name="prefix">Only keys that begin with this text.</param>
    /// <param name="after">Only keys after this one.</param>
    /// <param name="limit">The maximum number of locks.</param>
    [Alias("List")]
    ValueTask<LockPageView?> ListAsync(string prefix, string after, int limit);

    /// <summary>Like <see cref="ListAsync"/>, but with filters.</summary>
    /// <param name="query">The filters and page size.</param>
    [Alias("Query")]
    ValueTask<LockPageView?> QueryAsync(LockQueryView query);
}
