using System.Buffers;
using System.Text.Json;
using LockActors.Contracts;
using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>Reads the migration state that a silo of release 0.2 sends during a rolling upgrade.</summary>
internal static class LegacyMigrationStateReader
{
    public static LeftKey? Read(IRehydrationContext context)
    {
        if (!context.TryGetBytes("lockactors.state", out var bytes))
        {
            return null;
        }

        context.TryGetValue<Dictionary<Guid, ILockObserver>>("lockactors.listeners", out var listeners);
        return Read(bytes, listeners ?? []);
    }

    public static LeftKey Read(in ReadOnlySequence<byte> bytes, Dictionary<Guid, ILockObserver> listeners)
    {
        var reader = new Utf8JsonReader(bytes);
        var state = JsonSerializer.Deserialize(ref reader, LeftKeyJson.Default.State)!;
        var calls = state.Waiters.Select(waiter => new AcquireCall
        {
            RequestId = waiter.Request.Value,
            Holder = waiter.Holder.IsNone ? null : waiter.Holder.Value,
            Scope = waiter.ReentrancyScope.ToBits(),
            Ttl = waiter.Ttl,
            Wait = waiter.WaitedFor + waiter.WaitLeft,
            TokenBlock = waiter.TokenBlock,
            Observer = listeners.GetValueOrDefault(waiter.Request.Value),
        });
        var left = new LeftKey
        {
            Fence = state.Fence,
            NoGrantFor = state.IsHeldOutside ? default : state.PausedFor,
            Ended = state.Ended,
            LastEnded = state.LastEnded,
            Waiting = [.. GrainMessageMapper.Read(calls, state.Waiters.Select(static waiter => waiter.WaitedFor))],
        };
        return state.Lease is not { } lease ? left : left with
        {
            Lease = new RestoredLease
            {
                Lease = lease.Id,
                Token = lease.Token,
                TokenBlock = lease.TokenBlock,
                Holder = lease.Holder,
                ReentrancyScope = lease.ReentrancyScope,
                Request = lease.Holds[0],
                IsReentered = lease.IsReentered,
                Left = lease.KeptForIfConfirmed,
            },
            Holds = lease.MayHaveMoreHolds ? [] : lease.Holds,
            HeldFor = lease.HeldFor,
            ConfirmWithin = lease.Confirmed ? null : lease.KeptFor,
        };
    }

    internal sealed record State(FencingToken Fence, TimeSpan PausedFor, LeaseId LastEnded, bool IsHeldOutside)
    {
        public HeldLease? Lease { get; init; }

        public List<Waiter> Waiters { get; init; } = [];

        public List<EndedRequest> Ended { get; init; } = [];
    }

    internal sealed record HeldLease(
        LeaseId Id,
        HolderName Holder,
        ReentrancyScope ReentrancyScope,
        FencingToken Token,
        RequestId[] Holds,
        TimeSpan KeptFor,
        TimeSpan KeptForIfConfirmed,
        TimeSpan HeldFor,
        bool Confirmed,
        bool IsReentered,
        bool MayHaveMoreHolds,
        int TokenBlock = 1);

    internal sealed record Waiter(
        RequestId Request,
        HolderName Holder,
        ReentrancyScope ReentrancyScope,
        TimeSpan Ttl,
        TimeSpan WaitedFor,
        TimeSpan WaitLeft,
        int TokenBlock = 1);
}
