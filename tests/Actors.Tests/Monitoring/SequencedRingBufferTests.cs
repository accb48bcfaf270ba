using LockActors.Monitoring;

namespace LockActors.Actors.Tests;

public class SequencedRingBufferTests
{
    private const int Capacity = SequencedRingBuffer<string>.Capacity;

    private readonly SequencedRingBuffer<string> _ring = new();

    [Fact]
    public void Ring_WithoutItems_HasNone() => Assert.Equal((0, 1), (_ring.Last, _ring.Oldest));

    [Fact]
    public void Add_NumbersFromOne()
    {
        Assert.False(_ring.Add("a", out _));
        Assert.False(_ring.Add("b", out _));

        Assert.Equal(("a", "b", 2), (_ring[1], _ring[2], _ring.Last));
    }

    [Fact]
    public void Add_ToAFullRing_OverwritesTheOldestAndReportsWhich()
    {
        for (var i = 1; i <= Capacity; i++)
        {
            Assert.False(_ring.Add($"{i}", out _));
        }

        Assert.True(_ring.Add("new", out var gone));

        Assert.Equal(("1", 2, "2", "new"), (gone, _ring.Oldest, _ring[2], _ring[Capacity + 1]));
    }

    [Fact]
    public void Skip_UsesUpANumber()
    {
        _ring.Skip();
        _ring.Add("second", out _);

        Assert.Equal((2, "second"), (_ring.Last, _ring[2]));
    }
}
