namespace LockActors.Actors;

/// <summary>A lease store in which other processes may hold locks.</summary>
internal interface IListableLeaseStore
{
    IStoreListing Listing { get; }
}
