namespace LockActors.Contracts;

/// <summary>Lets Orleans serialize <see cref="LockKey"/> and <see cref="FencingToken"/>, whose assembly does not
/// reference Orleans. Applications store both in grain state, so the ids never change.</summary>
[RegisterConverter]
internal sealed class ValueSurrogates
    : IConverter<LockKey, LockKeySurrogate>, IConverter<FencingToken, FencingTokenSurrogate>
{
    public LockKey ConvertFromSurrogate(in LockKeySurrogate surrogate) =>
        string.IsNullOrEmpty(surrogate.Value) ? default : LockKey.Parse(surrogate.Value);

    public LockKeySurrogate ConvertToSurrogate(in LockKey value) => new() { Value = value.Value };

    public FencingToken ConvertFromSurrogate(in FencingTokenSurrogate surrogate) => new(surrogate.Value);

    public FencingTokenSurrogate ConvertToSurrogate(in FencingToken value) => new() { Value = value.Value };
}

[GenerateSerializer]
[Alias("LockActors.LockKeySurrogate")]
internal struct LockKeySurrogate
{
    [Id(0)]
    public string? Value;
}

[GenerateSerializer]
[Alias("LockActors.FencingTokenSurrogate")]
internal struct FencingTokenSurrogate
{
    [Id(0)]
    public long Value;
}
