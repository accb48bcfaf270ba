using LockActors.TestKit;

namespace LockActors.Engine.Tests.Histories;

/// <summary>A seeded history of a key with three activations at once. Clients call any of them, also with leases that
/// have ended. Activations crash, and store calls fail and arrive late.</summary>
/// <param name="hasReaders">Whether bursts of readers compete with the holders of permits.</param>
internal sealed class OverlappingActivations(int seed, bool hasReaders)
{
    private const int Limit = 3;
    private const int BurstSize = 100;

    private readonly Random _random = new(seed);
    private readonly Activations _key = new();
    private readonly List<StoreEffect> _late = [];

    /// <summary>Until when each lease that was ever granted is valid.</summary>
    private readonly Dictionary<LeaseId, TimeSpan> _validUntil = [];
    private readonly HashSet<LeaseId> _released = [];
    private readonly HashSet<FencingToken> _tokens = [];
    private readonly HashSet<RequestId> _reads = [];
    private readonly HashSet<LeaseId> _readers = [];
    private int _requests;

    /// <returns>The number of grants.</returns>
    public int Run()
    {
        Rig[] rigs = [_key.Start(), _key.Start(), _key.Start()];
        for (var step = 0; step < 400; step++)
        {
            var at = _random.Next(rigs.Length);
            rigs[at] = _random.Next(60) == 0 ? Crash(rigs[at]) : rigs[at];
            rigs[at].Now = _key.Now += TimeSpan.FromMicroseconds(_random.Next(100_000));
            Array.ForEach(Step(rigs[at]), Observe);
            var held = _validUntil.Where(each => each.Value > _key.Now && !_released.Contains(each.Key)).ToList();
            var permits = held.Count(each => !_readers.Contains(each.Key));
            Assert.True(
                permits == 0 || (permits <= Limit && permits == held.Count),
                $"seed {seed}, step {step}: {held.Count} holders, {permits} with permits");
        }

        return _validUntil.Count;
    }

    private Rig Crash(Rig rig)
    {
        Delay(rig.Effect);
        return _key.Start();
    }

    private Answer[] Step(Rig rig)
    {
        var ttl = _random.Next(2) == 0 ? 2 : 10;
        var recent = _validUntil.Keys.TakeLast(_random.Next(1, 6)).FirstOrDefault();
        switch (_random.Next(20))
        {
            case 0 when hasReaders:
                return ReadAfterABurst(rig, ttl);
            case < 3:
                return rig.Take(++_requests, Limit, wait: _random.Next(2), ttl: ttl);
            case < 6 when !recent.IsNone:
                return rig.Renew(recent, ttl);
            case < 8 when !recent.IsNone:
                _released.Add(recent);
                return rig.Release(recent);
            case 8 when _late.Count > 0:
                var late = _random.Next(_late.Count);
                _key.Store.Apply(_late[late], _key.Now);
                _late.RemoveAt(late);
                return [];
            case 9 when rig.Effect.Verb != StoreVerb.None:
                Delay(rig.Effect);
                return rig.Failed();
            default:
                return rig.Effect.Verb == StoreVerb.None ? rig.Expire() : rig.AnswerFrom(_key.Store);
        }
    }

    /// <summary>Makes the lock hot with readers that cancel, so that the last one may be left unrecorded.</summary>
    private Answer[] ReadAfterABurst(Rig rig, int ttl)
    {
        List<Answer> answers = [.. _key.Run(rig, Read)];
        var cancelled = new HashSet<RequestId>();
        while (cancelled.Count < BurstSize)
        {
            answers.AddRange([.. Read(rig), .. rig.Cancel(_requests)]);
            cancelled.Add(Some.Request(_requests));
        }

        answers.AddRange([.. _key.Run(rig, static each => each.Expire()), .. Read(rig)]);
        return [.. answers.Where(answer => !cancelled.Contains(answer.Request))];

        Answer[] Read(Rig at)
        {
            _reads.Add(Some.Request(++_requests));
            return at.Read(_requests, ttl: ttl);
        }
    }

    private void Delay(in StoreEffect effect)
    {
        if (effect.Verb is not (StoreVerb.None or StoreVerb.Load))
        {
            _late.Add(effect);
        }
    }

    private void Observe(Answer answer)
    {
        if (answer.Kind is AnswerKind.Granted or AnswerKind.Renewed)
        {
            var isKnown = _validUntil.TryGetValue(answer.Lease, out var before);
            var until = Drift.HolderDeadline(answer.CountedFrom, answer.ValidFor);
            if (_reads.Contains(answer.Request))
            {
                _readers.Add(answer.Lease);
            }
            else
            {
                Assert.True(isKnown || _tokens.Add(answer.Token), $"seed {seed}: token {answer.Token} was repeated");
            }

            _validUntil[answer.Lease] = until > before ? until : before;
        }
    }
}
