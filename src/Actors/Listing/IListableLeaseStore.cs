namespace LockActors.Actors;

/// <summary>A lease store that can list its locks, including those of other processes.</summary>
internal interface IListableLeaseStore
{
    IStoreListing Listing { get; }
}
