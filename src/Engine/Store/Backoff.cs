namespace LockActors.Engine;

/// <summary>Exponential backoff for store calls, from 50 ms to 2 s.</summary>
internal struct Backoff()
{
    public static readonly TimeSpan First = TimeSpan.FromMilliseconds(50);
    public static readonly TimeSpan Last = TimeSpan.FromSeconds(2);

    public TimeSpan At = LongAgo;
    public int Tries;

    public static TimeSpan Delay(int tries) => tries >= 6 ? Last : First * (1 << tries);

    public void Wait(TimeSpan now) => At = now + Delay(Tries++);
}
