namespace Shop;

/// <summary>Each method may be repeated, because a call can fail while a silo leaves.</summary>
public interface ICheckoutGrain : IGrainWithStringKey
{
    Task BeginAsync();

    Task ContinueAsync();

    Task ConfirmAsync();
}
