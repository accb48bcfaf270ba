using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>Decides which lock grains of a stopping silo migrate. All do, unless that takes too long. A grain whose
/// state is only a short lease is then left to its holder's next renewal, which loads it from the store.</summary>
/// <remarks>Migrations cannot wait for the <see cref="RenewalGate"/>. Tens of thousands of them would take the
/// processor from the renewals for longer than a TTL, and would use up the host's shutdown timeout.</remarks>
/// <param name="recordsHolders">Whether the store knows the holders of shared leases.</param>
internal sealed class MigrationBudget(bool recordsHolders, TimeProvider time)
{
    /// <summary>This many grains migrate in any case.</summary>
    public const int LeastGrains = 2000;

    /// <summary>For this long after the first grain, all migrate.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(3);

    /// <summary>A longer lease always migrates, because its holder may not call for a long time.</summary>
    public static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(61);

    private readonly Lock _gate = new();
    private TimeSpan? _until;
    private int _grains;

    /// <summary>Whether a grain with this state migrates.</summary>
    public bool Admits(LeftKey left)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            _until ??= now + Duration;
            return ++_grains <= LeastGrains || now < _until || !IsOnlyAShortLease(left);
        }
    }

    private bool IsOnlyAShortLease(LeftKey left) =>
        left is
        {
            Lease: { IsReentered: false } lease,
            Waiting.Count: 0,
            Ended.Count: 0,
            NoGrantFor.Ticks: 0,
            OtherReadersFor.Ticks: 0,
            ConfirmWithin: null,
            DoneHolds: null,
            Keeper: null,
        }
        && lease.Left <= ShortLease
        && (left.Readers is [] || (recordsHolders && left.Readers is [{ ConfirmWithin: null, IsDone: false }]));
}
