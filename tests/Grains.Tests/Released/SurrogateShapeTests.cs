using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using static LockActors.Grains.Tests.OwnSurrogates;

namespace LockActors.Grains.Tests;

/// <summary>An application's own converter meets what release 0.5 wrote without it.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SurrogateShapeTests : IDisposable
{
    private static readonly FencingToken Recent = new(1_798_594_062_123_457);
    private static readonly FencingToken[] Tokens = [new(4711), default, new(1 << 30), Recent];

    /// <summary>Orleans writes the repeated key as a reference.</summary>
    private static readonly LockKey[] Keys = ["orders/42", "orders/7", "orders/42"];

    private readonly ApplicationSerializer _release05 =
        ApplicationSerializer.OfRelease05(new ServiceCollection().AddSerializer());

    [Theory]
    [InlineData(typeof(RecordWithId))]
    [InlineData(typeof(RecordFromOne))]
    [InlineData(typeof(Positional))]
    [InlineData(typeof(Halves))]
    [InlineData(typeof(Number))]
    [InlineData(typeof(Versioned))]
    [InlineData(typeof(HighId))]
    [InlineData(typeof(Text))]
    [InlineData(typeof(Real))]
    public void Tokens_OfRelease04And05_AreRead(Type surrogate) => AssertRead(surrogate, Tokens);

    /// <summary>A small <see cref="long"/> cannot be told from another <see cref="ulong"/>.</summary>
    [Fact]
    public void GrantedToken_OfRelease05_IsReadAsAnUnsignedNumber() => AssertRead(typeof(Unsigned), [Recent]);

    [Theory]
    [InlineData(typeof(KeyRecord))]
    [InlineData(typeof(KeyPositional))]
    [InlineData(typeof(KeyParts))]
    [InlineData(typeof(OrderKey))]
    public void Keys_OfRelease04And05_AreRead(Type surrogate) => AssertRead(surrogate, Keys);

    [Theory]
    [InlineData(typeof(RecordWithId), "20E8003A93E0")]
    [InlineData(typeof(RecordFromOne), "20003A93E8013A93E0")]
    [InlineData(typeof(Positional), "20003A93E8E0")]
    [InlineData(typeof(Unsigned), "20009E49E0")]
    public void Token_OfRelease06_IsRead(Type surrogate, string stored) => InEitherOrder<FencingToken>(
        surrogate, (current, _) => Assert.Equal(4711, current.Read<FencingToken>(Convert.FromHexString(stored)).Value));

    [Theory]
    [InlineData(typeof(Positional))]
    [InlineData(typeof(Number))]
    [InlineData(typeof(HighId))]
    public void Tokens_WhereOneLayoutServesAllReleases_AreReadByRelease05(Type surrogate)
    {
        using var current = new ApplicationSerializer(With<FencingToken>(surrogate, ownFirst: true));

        Assert.Equal(Tokens, current.Send(Tokens, _release05));
    }

    [Fact]
    public void Token_OfARecordWithIds_IsNotZeroInRelease05OrWithoutTheConverter()
    {
        using var current = new ApplicationSerializer(With<FencingToken>(typeof(RecordWithId), ownFirst: true));
        using var plain = new ApplicationSerializer(new ServiceCollection().AddSerializer());

        Assert.Equal(Recent, current.Send(Recent, _release05));
        Assert.Equal(Tokens, current.Send(Tokens, plain));
    }

    [Theory]
    [InlineData(typeof(RecordWithId))]
    [InlineData(typeof(Number))]
    public void Token_OfAnotherSurrogate_IsAnErrorAndNeverZero(Type surrogate)
    {
        using var other = ApplicationSerializer.OfRelease04(With<FencingToken>(typeof(HighId), ownFirst: true));

        InEitherOrder<FencingToken>(
            surrogate, (current, _) => Assert.Throws<SerializerException>(() => other.Send(Recent, current)));
    }

    [Fact]
    public void Exception_OfRelease04And05_IsRead() => InEitherOrder<LockRejectedException>(
        typeof(Rejection),
        (current, release04) =>
        {
            var error = new LockRejectedException("k", new(LimitViolation.Waiters, "Too many waiters."));
            var of05 = Assert.IsType<LockRejectedException>(_release05.Send<Exception>(error, current));

            Assert.Equal((error.Key, error.Violation), (of05.Key, of05.Violation));
            Assert.Equal("own", release04.Send(error, current).Violation.Message);
            Assert.Equal(release04.Write(error), current.Write(error));
        });

    [Fact]
    public void SavedLockAndOptions_AsInRelease06_HaveOnlyTheApplicationsLayout()
    {
        var saved = new SavedLock { Key = "k", FencingToken = Recent, Mode = default, Ttl = default, Secret = "s" };

        AssertOwnLayout<SavedLock, Saved>(saved);
        AssertOwnLayout<AcquireOptions, Options>(new() { Limit = 3 });

        static void AssertOwnLayout<T, TSurrogate>(T value)
            where TSurrogate : ISurrogate<T, TSurrogate> => InEitherOrder<T>(typeof(TSurrogate), (current, _) =>
            {
                Assert.Equal(current.Write(TSurrogate.Of(value)), current.Write(value));
                Assert.Equal(value, current.Send(value, current));
            });
    }

    public void Dispose() => _release05.Dispose();

    private static IServiceCollection With<T>(Type surrogate, bool ownFirst)
    {
        void Add(TypeManifestOptions manifest) => manifest.AddConverter(ConverterOf<T>(surrogate));
        var services = new ServiceCollection();
        return ownFirst
            ? services.Configure<TypeManifestOptions>(Add).AddSerializer()
            : services.AddSerializer().Configure<TypeManifestOptions>(Add);
    }

    /// <param name="check">Gets the serializers of this release and of release 0.4.</param>
    private static void InEitherOrder<T>(Type surrogate, Action<ApplicationSerializer, ApplicationSerializer> check)
    {
        using var release04 = ApplicationSerializer.OfRelease04(With<T>(surrogate, ownFirst: true));
        Assert.All([true, false], ownFirst =>
        {
            using var current = new ApplicationSerializer(With<T>(surrogate, ownFirst));
            check(current, release04);
        });
    }

    private void AssertRead<T>(Type surrogate, T[] values) => InEitherOrder<T>(surrogate, (current, release04) =>
    {
        foreach (var sender in new[] { _release05, release04, current })
        {
            using var stream = new MemoryStream(sender.Write(values));
            var (read, _, reference) = sender.Send((values, "next", "next"), current);

            Assert.Equal(values, read);
            Assert.Equal("next", reference);
            Assert.Equal(values, current.Read<T[]>(stream));
        }

        Assert.Equal(values, current.Send(values, release04));
    });
}
