using LockActors.Engine;
using Xunit;

namespace LockActors.TestKit.Batches;

/// <summary>What the clients of one semaphore were told, and the rules that it must keep.</summary>
internal sealed class SemaphoreHistory(LockKey key, int seed, BatchCounts batches)
{
    public const int Limit = 8;

    private readonly Dictionary<FencingToken, RequestId> _tokens = [];
    private int _lastRequest;

    public LockKey Key => key;

    public BatchCounts Batches => batches;

    public Random Random { get; } = new(seed);

    /// <summary>The time of the machines. It stays far below the TTL, so no lease expires.</summary>
    public TimeSpan Now { get; set; } = TimeSpan.FromDays(1);

    /// <summary>The grants that have not been released.</summary>
    public List<Answer> Held { get; } = [];

    public LockRequest NewRequest() => new()
    {
        Id = Some.Request(++_lastRequest),
        Mode = LockMode.Semaphore,
        Limit = Limit,
        Permits = Random.Next(5) == 0 ? 3 : 1,
        Ttl = TimeSpan.FromMinutes(5),
        Wait = Random.Next(4) == 0 ? TimeSpan.Zero : TimeSpan.FromMinutes(5),
    };

    /// <param name="stored">The lease of the granting service, as the store has it now.</param>
    public void OnGranted(Answer grant, RestoredLease? stored, bool isRecorded)
    {
        Held.Add(grant);
        Require(Held.Sum(static each => each.Lease.Permits) <= Limit, "the holders exceed the limit");
        Require(_tokens.TryAdd(grant.Token, grant.Request), "two holders have the same token");
        var told = Held.Where(each => each.Lease.Service == grant.Lease.Service).Sum(static each => each.Lease.Permits);
        Require(told <= stored?.Permits, "the store has not reserved the permits of a holder");
        Require(
            !isRecorded || HoldersOf(stored!).Any(each => each.Lease == grant.Lease && each.Token == grant.Token),
            "a holder was told before it was recorded with its token");
    }

    /// <summary>The next activation grants a permit to every holder in the journal.</summary>
    public void CheckJournal(RestoredLease stored) => Require(
        HoldersOf(stored).Sum(static each => each.Lease.Permits) <= stored.Permits,
        "the journal lists more permits than its lease has");

    public void Require(bool rule, string breach) => Assert.True(rule, $"Seed {seed}: {breach}.");

    private static IReadOnlyCollection<HolderRecord> HoldersOf(RestoredLease stored) =>
        stored.Journal is { } journal ? JournalFormat.ReadHolders(journal.Text)! : [];
}
