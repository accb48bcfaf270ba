using System.Collections.Concurrent;
using System.Reflection;
using Orleans.Concurrency;

namespace LockActors.Simulation;

/// <summary>A reference to an object of another process, as the runtime of Orleans generates them: whatever is called
/// becomes a message.</summary>
public class Reference : DispatchProxy
{
    private static readonly MethodInfo MakePromise = Method(nameof(PromiseAsync));
    private static readonly MethodInfo MakeReading = Method(nameof(ReadAsync));
    private static readonly ConcurrentDictionary<Type, Func<Task<object?>, object>> Promises = new();
    private static readonly ConcurrentDictionary<Type, Func<object, Task<object?>>> Readings = new();

    private Func<Call, Task<object?>> _send = null!;

    /// <summary>Makes one.</summary>
    /// <param name="send">Carries a call and brings its answer.</param>
    public static T To<T>(Func<Call, Task<object?>> send)
        where T : class
    {
        var reference = Create<T, Reference>();
        ((Reference)(object)reference)._send = send;
        return reference;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var answer = _send(new Call(targetMethod!, args ?? []));
        var type = targetMethod!.ReturnType;
        return type == typeof(ValueTask) ? new ValueTask(answer)
            : type == typeof(Task) ? answer
            : Promises.GetOrAdd(type.GenericTypeArguments[0], static type => MakePromise.MakeGenericMethod(type)
                .CreateDelegate<Func<Task<object?>, object>>())(answer);
    }

    private static MethodInfo Method(string name) =>
        typeof(Reference).GetMethod(name, BindingFlags.NonPublic | BindingFlags.Static)!;

    private static object PromiseAsync<T>(Task<object?> answer)
    {
        return new ValueTask<T>(CastAsync());

        async Task<T> CastAsync() => (T)(await answer.ConfigureAwait(false))!;
    }

    private static async Task<object?> ReadAsync<T>(object answer) => await (ValueTask<T>)answer;

    /// <summary>A call on its way.</summary>
    public sealed record Call(MethodInfo Method, object?[] Arguments)
    {
        /// <summary>Whether the caller waits for no answer.</summary>
        public bool IsOneWay { get; } = Method.IsDefined(typeof(OneWayAttribute));

        public override string ToString() => $"{Method.Name}({string.Join(", ", Arguments)})";

        /// <summary>Calls the object itself.</summary>
        public Task<object?> OnAsync(object target)
        {
            var answer = Method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, Arguments, null)!;
            return answer is ValueTask done
                ? VoidAsync(done)
                : Readings.GetOrAdd(Method.ReturnType.GenericTypeArguments[0], static type => MakeReading
                    .MakeGenericMethod(type).CreateDelegate<Func<object, Task<object?>>>())(answer);
        }

        private static async Task<object?> VoidAsync(ValueTask done)
        {
            await done;
            return null;
        }
    }
}
