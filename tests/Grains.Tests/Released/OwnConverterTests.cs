using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>An application that has its own Orleans converters, because release 0.4 had none. Release 0.5 used its own
/// instead, if Orleans loaded them later.</summary>
public sealed class OwnConverterTests
{
    private static readonly (FencingToken Token, LockKey Key) State = (new(4711), "orders/42");

    /// <summary>The state as the application wrote it with the assemblies of each release.</summary>
    private static readonly byte[] OfRelease04 = Convert.FromHexString("2021013A93E02141136F72646572732F3432E0E0");
    private static readonly byte[] OfRelease05 = Convert.FromHexString("2021003A93E02140136F72646572732F3432E0E0");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Values_InEitherOrderOfRegistration_AreExchangedWithRelease04(bool ownFirst)
    {
        using var current = new ApplicationSerializer(WithOwnConverter(ownFirst));
        using var old = ApplicationSerializer.OfRelease04(WithOwnConverter(ownFirst));

        Assert.Equal(OfRelease04, old.Write(State));
        Assert.Equal([State, State], [old.Send(State, current), current.Send(State, old)]);
        Assert.Equal(State, current.Send(State, current));
    }

    [Fact]
    public void Values_WhereRelease05ReplacedTheConverter_AreExchangedWithRelease05()
    {
        using var current = new ApplicationSerializer(WithOwnConverter(first: true));
        using var old = new ApplicationSerializer(new ServiceCollection().AddSerializer());

        Assert.Equal(OfRelease05, old.Write(State));
        Assert.Equal([State, State], [old.Send(State, current), current.Send(State, old)]);
    }

    [Fact]
    public void Token_OfAConverterThatUsesFieldZero_HasOnlyThatConvertersLayout()
    {
        static IServiceCollection Services() => new ServiceCollection()
            .Configure<TypeManifestOptions>(static manifest => manifest.AddConverter(typeof(TextConverter)))
            .AddSerializer();
        using var current = new ApplicationSerializer(Services());
        using var old = ApplicationSerializer.OfRelease04(Services());

        Assert.Equal(old.Write(State.Token), current.Write(State.Token));
        Assert.Equal(State.Token, old.Send(State.Token, current));
    }

    [Fact]
    public void Values_OfAConverterThatIsMissing_AreAnErrorAndNeverZero()
    {
        using var old = ApplicationSerializer.OfRelease04(WithOwnConverter(first: true));
        using var current = new ApplicationSerializer(new ServiceCollection().AddSerializer());

        var token = Assert.Throws<SerializerException>(() => old.Send(State.Token, current));
        var key = Assert.Throws<SerializerException>(() => old.Send(State.Key, current));

        Assert.Contains("FencingToken", token.Message, StringComparison.Ordinal);
        Assert.Contains("LockKey", key.Message, StringComparison.Ordinal);
        Assert.Equal((default, default), current.Send((default(FencingToken), default(LockKey)), current));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Exception_WithAnOwnConverter_IsExchangedWithRelease04(bool ownFirst)
    {
        IServiceCollection Services() => WithOwnConverter(ownFirst).Configure<ExceptionSerializationOptions>(
            static options => options.SupportedNamespacePrefixes.Add("LockActors"));
        using var current = new ApplicationSerializer(Services());
        using var old = ApplicationSerializer.OfRelease04(Services());
        Exception error = new LockUnavailableException(State.Key);

        Assert.Equal(old.Write(error), current.Write(error));
        Assert.Equal(State.Key, Assert.IsType<LockUnavailableException>(old.Send(error, current)).Key);
    }

    private static IServiceCollection WithOwnConverter(bool first)
    {
        static void Add(TypeManifestOptions manifest) => manifest.AddConverter(typeof(OwnConverter));
        var services = new ServiceCollection();
        return first
            ? services.Configure<TypeManifestOptions>(Add).AddSerializer()
            : services.AddSerializer().Configure<TypeManifestOptions>(Add);
    }

    [GenerateSerializer]
    [Alias("Application.Number")]
    internal struct Number
    {
        [Id(1)]
        public long Value;
    }

    [GenerateSerializer]
    [Alias("Application.Name")]
    internal struct Name
    {
        [Id(1)]
        public string Value;
    }

    [GenerateSerializer]
    [Alias("Application.Text")]
    internal record struct Text(string Value);

    private sealed class OwnConverter
        : IConverter<FencingToken, Number>, IConverter<LockKey, Name>, IConverter<LockUnavailableException, Name>
    {
        public FencingToken ConvertFromSurrogate(in Number surrogate) => new(surrogate.Value);

        public LockKey ConvertFromSurrogate(in Name surrogate) => surrogate.Value;

        public Number ConvertToSurrogate(in FencingToken value) => new() { Value = value.Value };

        public Name ConvertToSurrogate(in LockKey value) => new() { Value = value.Value };

        public Name ConvertToSurrogate(in LockUnavailableException value) => new() { Value = value.Key.Value };

        LockUnavailableException IConverter<LockUnavailableException, Name>.ConvertFromSurrogate(in Name surrogate) =>
            new(surrogate.Value);
    }

    private sealed class TextConverter : IConverter<FencingToken, Text>
    {
        public FencingToken ConvertFromSurrogate(in Text surrogate) => new(long.Parse(surrogate.Value, null));

        public Text ConvertToSurrogate(in FencingToken value) => new($"{value.Value}");
    }
}
