using System.Reflection;

namespace LockActors.TestKit;

/// <summary>Passes each call of an interface to a delegate. <see cref="DispatchProxy"/> derives from it.</summary>
public class DelegatingProxy : DispatchProxy
{
    public Func<MethodInfo, object?[], object?> Send { get; set; } = null!;

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Send(targetMethod!, args!);
}
