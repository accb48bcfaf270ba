namespace LockActors.Client.Orleans;

/// <summary>Finds grain ids that pass a chosen gateway. An Orleans client chooses a call's gateway by its
/// <em>bucket</em>, the hash code of the grain id modulo <c>ClientSenderBuckets</c>.</summary>
/// <remarks>If a later Orleans chooses otherwise, a survey finds a silent gateway only through its random routes.
/// </remarks>
/// <param name="Count">The number of buckets; 1 on a silo, which needs no gateway.</param>
internal readonly record struct GatewayBuckets(int Count)
{
    /// <summary>How many ids a search tries for each bucket. Evenly spread hash codes miss a bucket in so many rounds
    /// once in a billion searches.</summary>
    private const int SearchRounds = 21;

    /// <summary>Finds an id that passes the same gateway as a grain.</summary>
    /// <param name="candidate">Returns another id for each number.</param>
    /// <returns>The first candidate in the grain's bucket, or any if there is none.</returns>
    public GrainId FindIdOnSameGateway(GrainId grain, Func<int, GrainId> candidate)
    {
        var bucket = Of(grain);
        for (var number = 0; ; number++)
        {
            var id = candidate(number);
            if (Of(id) == bucket || number / Count >= SearchRounds)
            {
                return id;
            }
        }
    }

    private int Of(GrainId id) => ((id.GetHashCode() % Count) + Count) % Count;
}
