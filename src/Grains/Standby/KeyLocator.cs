namespace LockActors.Grains;

/// <summary>Chooses the responsive silo that serves a key: one that has its actor, or else its standby.</summary>
internal sealed class KeyLocator(LockGrainServices silo, PeerSilos peers, StandbyActors actors)
{
    /// <summary>How long the activation of grains is awaited. A silo may just have fallen silent, with its part of the
    /// grain directory.</summary>
    private static readonly TimeSpan ActivationTimeout = TimeSpan.FromMilliseconds(400);

    public async Task<SiloAddress[]> LocateAsync(string[] keys)
    {
        var chosen = await ChooseSilosAsync(keys).ConfigureAwait(false);
        if (!peers.IsAnyFailing && chosen.Where(static it => it.Rank == 0).ToList() is [_, ..] inactive)
        {
            // At most the caller's gateway is silent. A standby would split the queue of a grain that is migrating.
            await Task.WhenAll(inactive.Select(it => ActivateAsync(it.Key))).Observed()
                .WaitAsync(ActivationTimeout, peers.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            chosen = await ChooseSilosAsync(keys).ConfigureAwait(false);
        }

        return Array.ConvertAll(chosen, static it => it.Silo);
    }

    private async Task ActivateAsync(string key) => await silo.Locks.Of(key).DescribeAsync().ConfigureAwait(false);

    /// <summary>Chooses for each key the responsive silo whose actor has the highest rank, or else this silo.</summary>
    private async Task<Candidate[]> ChooseSilosAsync(string[] keys)
    {
        var silos = peers.Responsive;
        var ranks = await Task.WhenAll(silos.Select(other => other.Equals(peers.Self)
            ? Task.FromResult(Array.ConvertAll(keys, actors.RankOf))
            : peers.CallAsync(other, grain => grain.RankActorsAsync(keys)))).ConfigureAwait(false);

        // Rendezvous hashing breaks ties, so that every silo chooses the same standby.
        return
        [
            .. keys.Select((key, at) => silos.Zip(ranks, (other, ranked) => new Candidate(key, other, ranked[at]))
                .Where(it => it.Rank > 0 || peers.SharesStoreWith(it.Silo))
                .DefaultIfEmpty(new(key, peers.Self, Rank: 0))
                .MaxBy(static it => (it.Rank, StableHash.ComputeHash($"{it.Key} {it.Silo}")))),
        ];
    }

    private readonly record struct Candidate(string Key, SiloAddress Silo, byte Rank);
}
