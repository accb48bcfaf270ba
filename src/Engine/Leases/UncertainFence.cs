namespace LockActors.Engine;

/// <summary>The values that the store's fencing counter can have by this machine's own writes, after extensions whose
/// outcome is unknown. Any other value shows that another instance has served the lease.</summary>
/// <param name="known">The counter before the first of those extensions.</param>
internal sealed class UncertainFence(long known)
{
    /// <summary>The most ranges that are kept apart. Later extensions widen the last one.</summary>
    private const int MaxRanges = 64;

    private readonly List<(long From, long To)> _ranges = [(0, known)];

    public bool Includes(FencingToken fence) =>
        _ranges.Exists(range => range.From <= fence.Value && fence.Value <= range.To);

    public void Add(in StoreEffect extension)
    {
        var last = _ranges[^1];
        var range = (From: extension.Fence.Value, To: extension.LastToken.Value);
        if (extension.OldEpoch > 0)
        {
            // A write that depends on the epoch can only start from the known counter, so it adds all of its tokens.
            range.From = range.To;
        }
        else if (range.From < last.To)
        {
            // It adds its tokens to those of the last one, if that has taken effect.
            range.To = last.To + extension.MoreTokens;
        }

        if (_ranges.Count < MaxRanges)
        {
            _ranges.Add(range);
        }
        else
        {
            _ranges[^1] = (Math.Min(last.From, range.From), Math.Max(last.To, range.To));
        }
    }
}
