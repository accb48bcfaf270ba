using LockActors;

namespace Shop;

[GenerateSerializer]
public sealed class CheckoutState
{
    [Id(0)]
    public SavedLock? Lock { get; set; }

    [Id(1)]
    public FencingToken Token { get; set; }

    [Id(2)]
    public string? BegunOn { get; set; }
}
