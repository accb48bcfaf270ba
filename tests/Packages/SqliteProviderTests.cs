using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary><c>LockActors.Sqlite</c> brings <c>Microsoft.Data.Sqlite</c>, as release 3357a895 did, and still leaves an
/// application's own SQLite provider in force.</summary>
[Collection(PackedCollection.Name)]
public sealed class SqliteProviderTests(Packed packed)
{
    private const string Package = "LockActors.Sqlite";
    private const string Core = "Microsoft.Data.Sqlite.Core 10.0.14";
    private const string Cipher = "SQLitePCLRaw.bundle_e_sqlcipher 2.1.11";

    private const string TakesALock =
        """
        await using var locks = LockActors.Sqlite.FileLocks.Create("locks.db");
        await using var held = await locks.AcquireAsync("lock");
        Console.WriteLine($"{held.Key} is held");

        """;

    private const string WritesASecret =
        """
        using (var connection = new Microsoft.Data.Sqlite.SqliteConnection("Data Source=own.db;Pooling=false"))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA key = 'k'; CREATE TABLE notes (text); INSERT INTO notes VALUES ('secret')";
            command.ExecuteNonQuery();
        }

        Console.WriteLine(File.ReadAllText("own.db").Contains("secret") ? "plain text" : "encrypted");

        """;

    private const string SetsAProvider = "SQLitePCL.raw.SetProvider(new SQLitePCL.SQLite3Provider_e_sqlcipher());\n";

    internal static IEnumerable<Application> Applications { get; } =
    [
        Application.With(WritesASecret + TakesALock, "Sqlite.Alone", Application.Plain, Package),
        Application.With(TakesALock + WritesASecret, "Sqlite.Encrypted", Application.Plain, Package, Core, Cipher),
        Application.With(
            SetsAProvider + TakesALock + WritesASecret, "Sqlite.WithoutBundle", Application.Plain, Package, Core,
            "SQLitePCLRaw.provider.e_sqlcipher 2.1.11", "SQLitePCLRaw.lib.e_sqlcipher 2.1.11"),
        Application.With("public class Library;", "Sqlite.Library", Application.Plain, Package) with
        {
            IsLibrary = true,
        },
        Application.With(WritesASecret + TakesALock, "Sqlite.Indirect", Application.Plain, Core, Cipher) with
        {
            Libraries = ["Sqlite.Library"],
        },
    ];

    [Theory]
    [InlineData("Sqlite.Alone", "plain text\nlock is held\n")]
    [InlineData("Sqlite.Encrypted", "lock is held\nencrypted\n")]
    [InlineData("Sqlite.WithoutBundle", "lock is held\nencrypted\n")]
    [InlineData("Sqlite.Indirect", "encrypted\nlock is held\n")]
    public async Task Application_WithTheLeaseFile_KeepsItsOwnProviderOrNeedsNone(string name, string expected) =>
        Assert.Equal(expected, await Dotnet.SucceedAsync(packed.NewFolder(), packed.Built(name)));

    /// <summary>Publishing reuses the files of the build, but resolves them again if it is given the manifest of a
    /// runtime package store.</summary>
    [Theory]
    [Trait(TestLength.Name, TestLength.Long)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Application_WhenPublished_KeepsItsOwnProvider(bool hasStore)
    {
        var manifest = Path.Combine(packed.NewFolder(), "store.xml");
        File.WriteAllText(manifest, """<StoreArtifacts><Package Id="Cronos" Version="0.13.0" /></StoreArtifacts>""");

        var assembly = await packed.PublishAsync("Sqlite.Indirect", hasStore ? ["--manifest", manifest] : []);

        Assert.Equal("encrypted\nlock is held\n", await Dotnet.SucceedAsync(packed.NewFolder(), assembly));
    }
}
