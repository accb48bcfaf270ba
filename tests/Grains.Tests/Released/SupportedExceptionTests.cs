using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace LockActors.Grains.Tests;

/// <summary>An application that lets Orleans serialize the lock exceptions, because release 0.4 had no converters.
/// </summary>
public sealed class SupportedExceptionTests : IDisposable
{
    private static readonly HolderSnapshot Holder = new()
    {
        Name = "ann",
        Token = new(4711),
        HeldFor = TimeSpan.FromSeconds(2),
    };

    private static readonly LockException[] Errors =
    [
        new LockTimeoutException("k", TimeSpan.FromSeconds(3), Holder, TimeSpan.MaxValue),
        new LockDeadlockException("k", TimeSpan.FromSeconds(3), [new("k", "ann"), new("j", "bob")]),
        new LockLostException("k", EndReason.Revoked, new OrderException("cancelled")) { Data = { ["order"] = 42 } },
        new LockRejectedException("k", new(LimitViolation.Waiters, "Too many waiters.")),
        new LockUnavailableException(default, "no gateway"),
    ];

    private readonly ApplicationSerializer _current = new(Supporting());
    private readonly ApplicationSerializer _old = ApplicationSerializer.OfRelease04(Supporting());

    [Fact]
    public void Exceptions_BetweenRelease04AndThisOne_KeepTheirTypesMessagesAndData() => Assert.All(Errors, error =>
    {
        Exception[] received = [_current.Send<Exception>(error, _old), _old.Send<Exception>(error, _current)];

        Assert.All(received, copy => Assert.Equal(Describe(error), Describe(copy)));
    });

    [Fact]
    public void Exceptions_OfRelease04_CanBePassedOn()
    {
        using var plain = new ApplicationSerializer(new ServiceCollection().AddSerializer());

        Assert.All(Errors, error =>
        {
            var received = _old.Send<Exception>(error, _current);

            Assert.Equal(Describe(error), Describe(_current.Send(received, _old)));
            Assert.IsType(error.GetType(), plain.Send(received, plain));
        });
    }

    /// <summary>Release 0.5 sent the properties, whatever the application had configured.</summary>
    [Fact]
    public void Exceptions_WithinThisRelease_KeepTheirProperties()
    {
        T Send<T>(int index) => Assert.IsType<T>(_current.Send<Exception>(Errors[index], _current));
        var timeout = Send<LockTimeoutException>(0);
        var deadlock = Send<LockDeadlockException>(1);

        Assert.Equal(("k", 3, TimeSpan.MaxValue), (timeout.Key.Value, timeout.Waited.Seconds, timeout.HeldOutsideFor));
        Assert.Equal(Holder, timeout.Holder! with { WaitsFor = Holder.WaitsFor });
        Assert.Equal([new("k", "ann"), new DeadlockLink("j", "bob")], deadlock.Cycle);
        Assert.Equal(EndReason.Revoked, Send<LockLostException>(2).Reason);
        Assert.Equal(new(LimitViolation.Waiters, "Too many waiters."), Send<LockRejectedException>(3).Violation);
        Assert.Equal(default, Send<LockUnavailableException>(4).Key);
    }

    [Fact]
    public void Exception_ThatIsNull_IsSentWithOrWithoutTheSetting()
    {
        using var plain = new ApplicationSerializer(new ServiceCollection().AddSerializer());

        Assert.Null(_current.Send<LockLostException?>(null, _old));
        Assert.Null(plain.Send<LockLostException?>(null, plain));
    }

    /// <summary>No format serves both: release 0.4 needs a string in field 0, and release 0.5 an object.</summary>
    [Fact]
    public void Exception_WithAFilterForAllTypes_KeepsTheOnlyFormatThatRelease04Reads()
    {
        using var current = new ApplicationSerializer(Filtering(static _ => true));
        using var release04 = ApplicationSerializer.OfRelease04(Filtering(static _ => true));
        using var release05 = ApplicationSerializer.OfRelease05(Filtering(static _ => true));
        Exception error = Errors[3];

        Assert.Equal(Describe(error), Describe(current.Send(error, release04)));
        Assert.Equal(Describe(error), Describe(current.Send(error, release05)));
        Assert.ThrowsAny<SerializerException>(() => release05.Send(error, release04));
    }

    [Fact]
    public void Exception_ThatTheSilosFilterExcludes_IsExchangedWithRelease05WithItsProperties()
    {
        using var client = new ApplicationSerializer(Filtering(static _ => true));
        using var silo = new ApplicationSerializer(
            Filtering(static type => !type.IsAssignableTo(typeof(LockException))));
        using var release05 = ApplicationSerializer.OfRelease05(Filtering(static _ => true));
        var error = (LockRejectedException)Errors[3];

        Exception[] received = [release05.Send<Exception>(error, client), silo.Send<Exception>(error, release05)];

        Assert.Equal(release05.Write<Exception>(error), silo.Write<Exception>(error));
        Assert.All(
            received.Cast<LockRejectedException>(),
            copy => Assert.Equal((error.Key, error.Violation), (copy.Key, copy.Violation)));
    }

    public void Dispose()
    {
        _current.Dispose();
        _old.Dispose();
    }

    private static IServiceCollection Supporting() => new ServiceCollection().AddSerializer()
        .Configure<ExceptionSerializationOptions>(
            static options => options.SupportedNamespacePrefixes.Add("LockActors"));

    private static IServiceCollection Filtering(Func<Type, bool> filter) => new ServiceCollection().AddSerializer()
        .Configure<ExceptionSerializationOptions>(options => options.SupportedExceptionTypeFilter = filter);

    private static (Type, string, Type?, object?) Describe(Exception error) =>
        (error.GetType(), error.Message, error.InnerException?.GetType(), error.Data["order"]);

    private sealed class OrderException(string message) : Exception(message);
}
