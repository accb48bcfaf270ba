using System.Reflection;
using Orleans.Serialization.Invocation;

namespace LockActors.Simulation.Swarm;

/// <summary>A call on its way through a chain of call filters.</summary>
internal abstract class FilteredCall(IInvokable request, GrainId target) : IGrainCallContext
{
    private int _nextFilter;

    public IInvokable Request => request;

    public abstract object Grain { get; }

    public abstract GrainId? SourceId { get; }

    public GrainId TargetId => target;

    public GrainInterfaceType InterfaceType => GeneratedProxies.NameOf(request.GetInterfaceType());

    public string InterfaceName => request.GetInterfaceName();

    public string MethodName => request.GetMethodName();

    public MethodInfo InterfaceMethod => request.GetMethod();

    public object? Result { get => Response!.Result; set => Response = Response.FromResult(value); }

    public Response? Response { get; set; }

    protected abstract int FilterCount { get; }

    public async Task Invoke()
    {
        if (_nextFilter < FilterCount)
        {
            await InvokeFilterAsync(_nextFilter++);
        }
        else
        {
            Response = await InvokeTargetAsync().ConfigureAwait(false);
        }
    }

    protected abstract Task InvokeFilterAsync(int index);

    protected abstract Task<Response> InvokeTargetAsync();
}
