using System.Runtime.CompilerServices;
using LockActors.Contracts;
using Orleans.CodeGeneration;
using Orleans.Serialization.Invocation;

namespace LockActors.Simulation.Swarm;

/// <summary>A grain call with the request context in which it was made.</summary>
internal sealed record Message(OrleansProcess Sender, GrainId Source, GrainId Target, IInvokable Request)
{
    public KeyValuePair<string, object>[] Context { get; } = [.. RequestContext.Entries];

    public TaskCompletionSource<Response> Response { get; private init; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The silo that has chosen the message's destination, and may have cached it.</summary>
    public SiloProcess? RoutedBy { get; init; }

    public int Forwards { get; init; }

    public bool IsOneWay => Request is IRequest request && request.Options.HasFlag(InvokeMethodOptions.OneWay);

    public SiloAddress? PlacementHint =>
        Array.Find(Context, static entry => entry.Key == ContextEntries.PlacementHint).Value as SiloAddress;

    /// <summary>The call of a lock that it carries, also inside a relayed call; null for any other call.</summary>
    public IInvokable? LockCall =>
        (Request.GetArgumentCount() == 1 && Request.GetArgument(0) is RelayedCall relayed
            ? (IInvokable)relayed.Request
            : Request) is var call && call.GetInterfaceType().Name is nameof(ILockGrain) or nameof(ILockRenewalGrain)
            ? call
            : null;

    /// <summary>Whether the product may send it twice, so that a repetition must do no harm.</summary>
    public bool MayRunTwice => LockCall is { } call && call.GetMethodName() switch
    {
        nameof(ILockGrain.ReleaseAsync) => call.GetArgument(1) is not null,
        nameof(ILockGrain.RevokeAsync) => call.GetArgument(0) is not null,
        _ => true,
    };

    /// <summary>A copy whose response no caller reads.</summary>
    public Message WithoutResponse() => this with { Response = new() };

    /// <summary>Sets the request context of the calling async method.</summary>
    /// <returns>A request of the receiver's own, as deserialization would create it.</returns>
    public IInvokable Open(ITargetHolder receiver)
    {
        RequestContext.Clear();
        Array.ForEach(Context, static entry => RequestContext.Set(entry.Key, entry.Value));
        var request = (IInvokable)ShallowCopyOf(Request);
        request.SetTarget(receiver);
        return request;
    }

    public void Respond(Node from, Response response)
    {
        if (LockCall is not null)
        {
            Sender.World.Trail?.Add($"  {from} answers {Sender}: {Sender.World.Formatter.Format(response)}");
        }

        if (!IsOneWay)
        {
            Sender.World.Network.Send(from, Sender.Node, () => Response.TrySetResult(response));
        }
    }

    public void Reject(Node from, Exception error) =>
        Respond(from, Orleans.Serialization.Invocation.Response.FromException(error));

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "MemberwiseClone")]
    private static extern object ShallowCopyOf(object original);
}
