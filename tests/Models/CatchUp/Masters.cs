namespace LockActors.Models.CatchUp;

/// <summary>The three masters of the quorum.</summary>
internal readonly record struct Masters(Master First, Master Second, Master Third)
{
    public const int Count = 3;
    public const int Majority = 2;

    public Master this[int at] => at switch { 0 => First, 1 => Second, _ => Third };

    /// <summary>The first (0) or the second (1) of the masters besides the given one.</summary>
    public static int Other(int master, int index) => (master + 1 + index) % Count;

    public Masters With(int at, Master master) =>
        new(at == 0 ? master : First, at == 1 ? master : Second, at == 2 ? master : Third);

    public Masters Map(Func<Master, Master> map) => new(map(First), map(Second), map(Third));

    public bool MostAre(Func<Master, bool> test) =>
        (test(First) ? 1 : 0) + (test(Second) ? 1 : 0) + (test(Third) ? 1 : 0) >= Majority;
}
