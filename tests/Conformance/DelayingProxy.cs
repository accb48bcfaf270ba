using System.Reflection;

namespace LockActors.Conformance;

/// <summary>Delays each asynchronous call and its reply by <see cref="NetworkLatency"/>, where there is no
/// socket for a <see cref="DelayingRelay"/>.</summary>
public class DelayingProxy : DispatchProxy
{
    private static readonly MethodInfo Delay =
        typeof(DelayingProxy).GetMethod(nameof(DelayAsync), BindingFlags.NonPublic | BindingFlags.Static)!;

    private object _inner = null!;

    /// <summary>Makes one for a lock service or a lease store.</summary>
    public static T Around<T>(T inner)
        where T : class
    {
        var proxy = Create<T, DelayingProxy>();
        ((DelayingProxy)(object)proxy)._inner = inner;
        return proxy;
    }

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        Func<object?> call = () => targetMethod!.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
        var type = targetMethod!.ReturnType;
        return type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ValueTask<>)
            ? Delay.MakeGenericMethod(type.GenericTypeArguments).Invoke(null, [call])
            : call();
    }

    private static async ValueTask<T> DelayAsync<T>(Func<object?> call)
    {
        await NetworkLatency.PassAsync().ConfigureAwait(false);
        var reply = await ((ValueTask<T>)call()!).ConfigureAwait(false);
        await NetworkLatency.PassAsync().ConfigureAwait(false);
        return reply;
    }
}
