namespace LockActors;

/// <summary>How many renewals may be in flight above the base of a <see cref="RenewalGate"/>. A store that is merely
/// slow needs many, and answers them as fast as a few. So the headroom doubles with each round trip, until calls fail
/// or take longer than they did without it.</summary>
/// <remarks>This type is not thread-safe.</remarks>
internal sealed class RenewalHeadroom(int baseLimit)
{
    /// <summary>A latency above this multiple of the one without headroom is caused by queueing.</summary>
    private const double Tolerance = 1.25;

    /// <summary>The weight of one answer in the average latency.</summary>
    private const double Weight = 1.0 / 16;

    /// <summary>Headroom below this part (1/8) of the base counts as none.</summary>
    private const int NegligiblePart = 8;

    private TimeSpan _average;
    private TimeSpan _withoutHeadroom;

    public int Calls { get; private set; }

    public void OnFailed() => Calls = Math.Max(0, Calls - 2);

    /// <param name="isNeeded">Whether further renewals wait.</param>
    public void OnAnswered(TimeSpan latency, bool isNeeded)
    {
        _average += (latency - _average) * Weight;
        if (Calls < baseLimit / NegligiblePart || _average < _withoutHeadroom)
        {
            _withoutHeadroom = _average;
        }

        var change = latency > _withoutHeadroom * Tolerance ? -1 : isNeeded ? 1 : 0;
        Calls = Math.Clamp(Calls + change, 0, baseLimit * (CallLimit.CeilingFactor - 1));
    }
}
