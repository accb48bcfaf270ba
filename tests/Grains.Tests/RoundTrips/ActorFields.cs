using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The private fields of an actor that show whether it has answered a call. The actor delivers its answers on
/// the thread pool, so a caller cannot tell an answer that is on its way from one that awaits the store.</summary>
internal static class ActorFields
{
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_turn")]
    public static extern ref Lock TurnOf(LockActor actor);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_open")]
    public static extern ref PendingCalls OpenCallsOf(LockActor actor);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_machine")]
    public static extern ref LockMachine MachineOf(LockActor actor);
}
