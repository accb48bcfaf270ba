using LockActors.Contracts;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;

[assembly: TypeManifestProvider(typeof(ValueSurrogates))]

namespace LockActors.Contracts;

/// <summary>Lets Orleans serialize the values of LockActors.Abstractions, which does not reference Orleans.
/// Applications store them in grain state, so the ids never change.</summary>
internal sealed class ValueSurrogates() : DefaultConverters(
    typeof(LockKeyConverter), typeof(FencingTokenConverter), typeof(HolderNameConverter),
    typeof(ReentrancyScopeConverter), typeof(SavedLockConverter))
{
    public static SerializerException Unreadable(string type) => new(
        $"A {type} cannot be read, because it has none of the expected fields. It was probably written with an Orleans "
        + "converter of your application. Register that converter in this process too.");

    protected override Type? CodecOf(Type type, Type converter) =>
        type == typeof(FencingToken) ? typeof(FencingTokenCodec)
        : type == typeof(LockKey) ? typeof(LockKeyCodec)
        : null;

    internal sealed class LockKeyConverter : IConverter<LockKey, LockKeySurrogate>
    {
        public LockKey ConvertFromSurrogate(in LockKeySurrogate surrogate) => surrogate.Value switch
        {
            null => throw Unreadable(nameof(LockKey)),
            "" => default,
            var text => LockKey.Parse(text),
        };

        public LockKeySurrogate ConvertToSurrogate(in LockKey value) => new() { Value = value.Value };
    }

    internal sealed class FencingTokenConverter : IConverter<FencingToken, FencingTokenSurrogate>
    {
        public FencingToken ConvertFromSurrogate(in FencingTokenSurrogate surrogate) =>
            new(surrogate.Value ?? throw Unreadable(nameof(FencingToken)));

        public FencingTokenSurrogate ConvertToSurrogate(in FencingToken value) => new() { Value = value.Value };
    }

    internal sealed class HolderNameConverter : IConverter<HolderName, HolderNameSurrogate>
    {
        public HolderName ConvertFromSurrogate(in HolderNameSurrogate surrogate) => new() { Value = surrogate.Name };

        public HolderNameSurrogate ConvertToSurrogate(in HolderName value) => new() { Name = value.Value };
    }

    internal sealed class ReentrancyScopeConverter : IConverter<ReentrancyScope, ReentrancyScopeSurrogate>
    {
        public ReentrancyScope ConvertFromSurrogate(in ReentrancyScopeSurrogate surrogate) =>
            ReentrancyScope.FromBits(surrogate.Bits);

        public ReentrancyScopeSurrogate ConvertToSurrogate(in ReentrancyScope value) => new() { Bits = value.ToBits() };
    }

    internal sealed class SavedLockConverter : IConverter<SavedLock, SavedLockSurrogate>
    {
        public SavedLock ConvertFromSurrogate(in SavedLockSurrogate surrogate) => new()
        {
            Key = LockKey.Parse(surrogate.Key),
            FencingToken = new(surrogate.Token),
            Mode = surrogate.Mode,
            Ttl = surrogate.Ttl,
            Secret = surrogate.Secret,
            Limit = surrogate.Limit,
            MaxHold = surrogate.MaxHold,
            RenewsManually = surrogate.RenewsManually,
            SavedFor = surrogate.SavedFor,
            HasDefaultHolderName = surrogate.HasDefaultHolderName,
        };

        public SavedLockSurrogate ConvertToSurrogate(in SavedLock value) => new()
        {
            Key = value.Key.Value,
            Token = value.FencingToken.Value,
            Mode = value.Mode,
            Ttl = value.Ttl,
            Secret = value.Secret,
            Limit = value.Limit,
            MaxHold = value.MaxHold,
            RenewsManually = value.RenewsManually,
            SavedFor = value.SavedFor,
            HasDefaultHolderName = value.HasDefaultHolderName,
        };
    }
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
    public long? Value;
}

[GenerateSerializer]
[Alias("LockActors.HolderNameSurrogate")]
internal struct HolderNameSurrogate
{
    [Id(0)]
    public string Name;
}

[GenerateSerializer]
[Alias("LockActors.ReentrancyScopeSurrogate")]
internal struct ReentrancyScopeSurrogate
{
    [Id(0)]
    public Guid Bits;
}

[GenerateSerializer]
[Alias("LockActors.SavedLockSurrogate")]
internal struct SavedLockSurrogate
{
    [Id(0)]
    public string Key;

    [Id(1)]
    public long Token;

    [Id(2)]
    public LockMode Mode;

    [Id(3)]
    public TimeSpan Ttl;

    [Id(4)]
    public string Secret;

    [Id(5)]
    public int Limit;

    [Id(6)]
    public TimeSpan? MaxHold;

    [Id(7)]
    public bool? RenewsManually;

    [Id(8)]
    public string? SavedFor;

    [Id(9)]
    public bool HasDefaultHolderName;
}
