namespace LockActors.Contracts;

public sealed partial record GrantNotice
{
    /// <summary>Always zero. Only silos of earlier releases set it.</summary>
    [Id(10)]
    public TimeSpan KeepFor { get; init; }
}
