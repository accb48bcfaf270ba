using System.Globalization;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Builds the names of the high-water marks. <c>{PREFIX N}:top</c> holds the highest token of the locks in one
/// hash slot whose fencing counters expire early. N is the smallest number that puts the name into that slot, so the
/// names are the same on one Redis, a quorum and a Redis Cluster.</summary>
/// <remarks>Slots follow the Redis Cluster specification (CRC-16/XMODEM, modulo 16,384). The client library computes
/// them only for a cluster.</remarks>
internal sealed class SlotHighWaterMarks
{
    public const int Slots = 16_384;

    private readonly string _prefix;
    private readonly int[] _numbers = new int[Slots];
    private readonly byte[]?[] _names = new byte[Slots][];

    public SlotHighWaterMarks(string prefix)
    {
        _prefix = prefix;

        // The checksum of a number continues from that of the number without its last digit.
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

    /// <summary>The name of the mark in the slot of a lock's key, which has no braces.</summary>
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

    /// <summary>Adds one byte to the checksum: eight steps of the division by x^16 + x^12 + x^5 + 1.</summary>
    private static ushort Add(ushort sum, int next)
    {
        var top = (sum >> 8) ^ next;
        top ^= top >> 4;
        return (ushort)((sum << 8) ^ (top << 12) ^ (top << 5) ^ top);
    }
}
