using System.Globalization;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The names of the marks: <c>{PREFIX N}:top</c> has the highest token of the locks in a hash slot whose
/// fences end early. N is the smallest number that puts the name into that slot, so one Redis, each master of a quorum
/// and a Redis Cluster have the same names.</summary>
/// <remarks>Source of the slots: the specification of Redis Cluster (CRC-16/XMODEM, modulo 16,384). The client library
/// tells them only for a cluster.</remarks>
internal sealed class SlotHighWaterMarks
{
    public const int Slots = 16_384;

    private readonly string _prefix;
    private readonly int[] _numbers = new int[Slots];
    private readonly byte[]?[] _names = new byte[Slots][];

    /// <param name="prefix">What the names of all locks begin with.</param>
    public SlotHighWaterMarks(string prefix)
    {
        _prefix = prefix;

        // The sum of a number goes on from that of its digits before the last.
        List<ushort> sums = [SumOf(prefix)];
        for (var (number, missing) = (1, Slots); missing > 0; number++)
        {
            sums.Add(Add(sums[number / 10], '0' + (number % 10)));
            ref var smallest = ref _numbers[sums[number] % Slots];
            if (smallest == 0)
            {
                smallest = number;
                missing--;
            }
        }
    }

    /// <summary>The mark beside a lock's key, whose name has no braces.</summary>
    public RedisValue Beside(string name)
    {
        var slot = SumOf(name) % Slots;
        return _names[slot] ??= Encoding.UTF8.GetBytes($"{{{TagOf(slot)}}}:top");
    }

    /// <summary>A hash tag that puts a key into a slot.</summary>
    public string TagOf(int slot) => string.Create(CultureInfo.InvariantCulture, $"{_prefix}{_numbers[slot]}");

    private static ushort SumOf(string text)
    {
        Span<byte> bytes = stackalloc byte[Encoding.UTF8.GetMaxByteCount(text.Length)];
        ushort sum = 0;
        foreach (var each in bytes[..Encoding.UTF8.GetBytes(text, bytes)])
        {
            sum = Add(sum, each);
        }

        return sum;
    }

    /// <summary>Eight steps of the division by x^16 + x^12 + x^5 + 1 at once.</summary>
    private static ushort Add(ushort sum, int next)
    {
        var top = (sum >> 8) ^ next;
        top ^= top >> 4;
        return (ushort)((sum << 8) ^ (top << 12) ^ (top << 5) ^ top);
    }
}
