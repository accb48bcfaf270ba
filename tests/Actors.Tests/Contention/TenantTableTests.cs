using LockActors.Monitoring;

namespace LockActors.Actors.Tests;

[Collection(nameof(TenantTableTests))]
[CollectionDefinition(nameof(TenantTableTests), DisableParallelization = true)]
public sealed class TenantTableTests
{
    private const string Orders = "t/*/orders/*";
    private const int AfterPrefix = 4;

    private readonly KeyFamilyTable _current = new();
    private readonly string[] _prefixes = [.. Enumerable.Range(0, 2000).Select(static number => $"t/{number}/")];

    [Fact]
    public void Events_OfMoreTenantsThanFit_AllocateNothingAndReachTheirFamily()
    {
        CountEach();

        var before = GC.GetAllocatedBytesForCurrentThread();
        CountEach();

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal(4000, Close().Families[Orders].Timeouts);
    }

    [Fact]
    public void Interval_WithMoreTenantsThanFit_KeepsTheMostContendedWithinItsSize()
    {
        CountEach();
        _current.Of(Orders, "t/7/", AfterPrefix).Timeouts++;

        var tenants = Close().Tenants.Families.ToDictionary();

        Assert.Equal(2, tenants["t/7/orders/*"].Timeouts);
        Assert.InRange(tenants.Values.Sum(static each => each.Bytes), 40_000, 104_000);
    }

    [Fact]
    public void Prefix_OfAnyKey_IsTheLongestThatMatches()
    {
        var random = new Random(1);
        var all = Enumerable.Range(0, 60).Select(_ => random.GetString("aAb/", random.Next(1, 5))).ToList();
        var prefixes = new TenantPrefixes();
        prefixes.Add(all[..30]);
        prefixes.Add(all[20..]);

        foreach (var key in Enumerable.Range(0, 2000).Select(_ => random.GetString("aAb/", random.Next(1, 7))))
        {
            var matches = all.Where(each => key.StartsWith(each, StringComparison.Ordinal));
            Assert.Equal(matches.MaxBy(static each => each.Length), prefixes.Of(key));
        }
    }

    private void CountEach()
    {
        foreach (var prefix in _prefixes)
        {
            _current.Of(Orders, prefix, AfterPrefix).Timeouts++;
        }
    }

    private KeyFamilyTable Close()
    {
        var closed = new KeyFamilyTable();
        closed.Add(_current);
        closed.Compact(80_000);
        return closed;
    }
}
