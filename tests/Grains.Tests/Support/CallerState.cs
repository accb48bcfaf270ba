namespace LockActors.Grains.Tests;

[GenerateSerializer]
public sealed class CallerState
{
    [Id(0)]
    public int Count { get; set; }

    [Id(1)]
    public LockKey Key { get; set; }

    [Id(2)]
    public FencingToken Token { get; set; }
}
