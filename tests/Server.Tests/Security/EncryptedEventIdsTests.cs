using LockActors.Monitoring;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Tests.Security;

/// <summary>Ids of events for keys with prefixes.</summary>
public sealed class EncryptedEventIdsTests
{
    private readonly Keys _keys = new();

    [Fact]
    public void Id_OfATenant_IsReadByEveryServerWithTheSameKeys()
    {
        var position = LockEventPosition.Start.With("one", 17).With("two", long.MaxValue);
        Assert.True(LockEventPosition.TryParse(Of(_keys.Entries).Seal(position), out var id));

        Assert.Equal(position.ToString(), Of([.. _keys.Entries.AsEnumerable().Reverse()]).Open(id).ToString());
        Assert.Equal(id, Of([_keys.Entries[0]]).Open(id));
        Assert.Equal(position, Of(_keys.Entries).Open(position));
    }

    [Fact]
    public void Id_OfOnePosition_DiffersEachTime()
    {
        var ids = Of(_keys.Entries);
        var position = LockEventPosition.Start.With("one", 17);

        Assert.NotEqual(ids.Seal(position), ids.Seal(position));
    }

    [Fact]
    public void Id_ByItsLength_RevealsNoEventCount()
    {
        var ids = Of(_keys.Entries);

        Assert.Equal(
            ids.Seal(LockEventPosition.Start.With("one", 1)).Length,
            ids.Seal(LockEventPosition.Start.With("one", long.MaxValue)).Length);
    }

    [Fact]
    public void Id_ThatIsTooShort_IsReturnedUnchanged()
    {
        var id = LockEventPosition.Start.With("~AAAA", 1);

        Assert.Equal(id, Of(_keys.Entries).Open(id));
    }

    private static EncryptedEventIds Of(IReadOnlyList<ApiKeyEntry> keys) =>
        new(Options.Create(new LockServerOptions { Keys = keys }));
}
