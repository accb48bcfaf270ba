using System.Text.Json;
using LockActors.Client;

namespace LockActors.Grains.Tests;

/// <summary>The shapes that an application may have given its own surrogates.</summary>
internal static class OwnSurrogates
{
    internal interface ISurrogate<TValue, TSelf>
    {
        static abstract TSelf Of(TValue value);

        TValue ToValue();
    }

    public static Type ConverterOf<TValue>(Type surrogate) =>
        typeof(Converter<,>).MakeGenericType(typeof(TValue), surrogate);

    [GenerateSerializer]
    [Alias("OwnSurrogates.RecordWithId")]
    internal record struct RecordWithId([property: Id(0)] long Value) : ISurrogate<FencingToken, RecordWithId>
    {
        public static RecordWithId Of(FencingToken value) => new(value.Value);

        public readonly FencingToken ToValue() => new(Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.RecordFromOne")]
    internal record struct RecordFromOne([property: Id(1)] long Value) : ISurrogate<FencingToken, RecordFromOne>
    {
        public static RecordFromOne Of(FencingToken value) => new(value.Value);

        public readonly FencingToken ToValue() => new(Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Positional")]
    internal record struct Positional(long Value) : ISurrogate<FencingToken, Positional>
    {
        public static Positional Of(FencingToken value) => new(value.Value);

        public readonly FencingToken ToValue() => new(Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Halves")]
    internal record struct Halves(int High, uint Low) : ISurrogate<FencingToken, Halves>
    {
        public static Halves Of(FencingToken value) => new((int)(value.Value >> 32), (uint)value.Value);

        public readonly FencingToken ToValue() => new(((long)High << 32) | Low);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Number")]
    internal struct Number : ISurrogate<FencingToken, Number>
    {
        [Id(0)]
        public long Value;

        public static Number Of(FencingToken value) => new() { Value = value.Value };

        public readonly FencingToken ToValue() => new(Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Versioned")]
    internal struct Versioned : ISurrogate<FencingToken, Versioned>
    {
        [Id(0)]
        public int Version;

        [Id(1)]
        public long Value;

        public static Versioned Of(FencingToken value) => new() { Version = 1, Value = value.Value };

        public readonly FencingToken ToValue() => new(Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.HighId")]
    internal struct HighId : ISurrogate<FencingToken, HighId>
    {
        [Id(20)]
        public long Value;

        [NonSerialized]
        public bool IsLocal;

        public static HighId Of(FencingToken value) => new() { Value = value.Value, IsLocal = true };

        public readonly FencingToken ToValue() => new(Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Text")]
    internal struct Text : ISurrogate<FencingToken, Text>
    {
        [Id(0)]
        public string Value;

        public static Text Of(FencingToken value) => new() { Value = value.ToString() };

        public readonly FencingToken ToValue() => (FencingToken)Value;
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Unsigned")]
    internal struct Unsigned : ISurrogate<FencingToken, Unsigned>
    {
        [Id(0)]
        public ulong Value;

        public static Unsigned Of(FencingToken value) => new() { Value = (ulong)value.Value };

        public readonly FencingToken ToValue() => new((long)Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Real")]
    internal struct Real : ISurrogate<FencingToken, Real>
    {
        [Id(0)]
        public double Value;

        public static Real Of(FencingToken value) => new() { Value = value.Value };

        public readonly FencingToken ToValue() => new((long)Value);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.KeyRecord")]
    internal record struct KeyRecord([property: Id(0)] string Value) : ISurrogate<LockKey, KeyRecord>
    {
        public static KeyRecord Of(LockKey value) => new(value.Value);

        public readonly LockKey ToValue() => Value;
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.KeyPositional")]
    internal record struct KeyPositional(string Value) : ISurrogate<LockKey, KeyPositional>
    {
        public static KeyPositional Of(LockKey value) => new(value.Value);

        public readonly LockKey ToValue() => Value;
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.KeyParts")]
    internal struct KeyParts : ISurrogate<LockKey, KeyParts>
    {
        [Id(0)]
        public string[] Parts;

        public static KeyParts Of(LockKey value) => new() { Parts = value.Value.Split('/') };

        public readonly LockKey ToValue() => string.Join('/', Parts);
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.OrderKey")]
    internal struct OrderKey : ISurrogate<LockKey, OrderKey>
    {
        [Id(0)]
        public string Kind;

        [Id(1)]
        public int Order;

        public static OrderKey Of(LockKey value) =>
            new() { Kind = "orders", Order = int.Parse(value.Value[7..], null) };

        public readonly LockKey ToValue() => $"{Kind}/{Order}";
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Rejection")]
    internal record struct Rejection(string Key, string Field) : ISurrogate<LockRejectedException, Rejection>
    {
        public static Rejection Of(LockRejectedException value) => new(value.Key.Value, value.Violation.Field);

        public readonly LockRejectedException ToValue() => new(Key, new(Field, "own"));
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Saved")]
    internal record struct Saved(string Json) : ISurrogate<SavedLock, Saved>
    {
        public static Saved Of(SavedLock value) => new(JsonSerializer.Serialize(value));

        public readonly SavedLock ToValue() => JsonSerializer.Deserialize<SavedLock>(Json)!;
    }

    [GenerateSerializer]
    [Alias("OwnSurrogates.Options")]
    internal record struct Options(int Limit) : ISurrogate<AcquireOptions, Options>
    {
        public static Options Of(AcquireOptions value) => new(value.Limit);

        public readonly AcquireOptions ToValue() => new() { Limit = Limit };
    }

    private sealed class Converter<TValue, TSurrogate> : IConverter<TValue, TSurrogate>
        where TSurrogate : struct, ISurrogate<TValue, TSurrogate>
    {
        public TValue ConvertFromSurrogate(in TSurrogate surrogate) => surrogate.ToValue();

        public TSurrogate ConvertToSurrogate(in TValue value) => TSurrogate.Of(value);
    }
}
