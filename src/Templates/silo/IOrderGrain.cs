using LockActors;

namespace Company.Silo1;

/// <summary>An order, by its id.</summary>
public interface IOrderGrain : IGrainWithStringKey
{
    /// <summary>Places the order while it holds the lock of an item, and returns the fencing token.</summary>
    Task<FencingToken> PlaceAsync(string item);
}
