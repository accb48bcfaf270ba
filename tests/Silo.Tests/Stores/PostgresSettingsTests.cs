using System.Globalization;
using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Tests;

/// <summary>What a server makes of its settings for PostgreSQL.</summary>
public sealed class PostgresSettingsTests
{
    [Fact]
    public void Connection_HasWhatTheServerWants_WhereTheUserSaysNothing()
    {
        var usual = PostgresConnectionString.Read("Host=db", TimeSpan.FromMilliseconds(2500));
        var other = PostgresConnectionString.Read("Host=db;MaxPoolSize=5;Command Timeout=7", TimeSpan.FromSeconds(3));

        Assert.Equal((30, 3, 3, "lockactors"),
            (usual.MaxPoolSize, usual.CommandTimeout, usual.Timeout, usual.SearchPath));
        Assert.Equal((5, 7, "db"), (other.MaxPoolSize, other.CommandTimeout, other.Host));
    }

    [Theory]
    [InlineData(null, "01:00:00")]
    [InlineData("02:00:00", "02:00:00")]
    [InlineData("00:01:00", "00:20:00")]
    public void Retention_IsTwiceTheLongestTtlAtLeast(string? asked, string kept)
    {
        var store = new StoreSettings
        {
            FenceRetention = asked is null ? null : TimeSpan.Parse(asked, CultureInfo.InvariantCulture),
        };

        Assert.Equal(kept, PostgresStoreSetup.RetentionOf(new ServerSettings { Store = store }).ToString("c"));
    }
}
