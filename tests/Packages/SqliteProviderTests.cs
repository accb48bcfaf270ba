namespace LockActors.Packages;

/// <summary>Adding <c>LockActors.Sqlite</c> leaves an application's own SQLite provider in force, and an application
/// without one needs no further step.</summary>
[Collection(PackedCollection.Name)]
public sealed class SqliteProviderTests(Packed packed)
{
    private const string Package = "LockActors.Sqlite";

    private const string TakesALock =
        """
        await using var locks = LockActors.Sqlite.FileLocks.Create("locks.db");
        await using var first = await locks.AcquireAsync("first");
        Console.WriteLine($"{first.Key} is held");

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
        await using var second = await locks.AcquireAsync("second");
        Console.WriteLine($"{second.Key} is held");
        """;

    internal static IEnumerable<Application> Applications { get; } =
    [
        Application.With(TakesALock, "Sqlite.Alone", Application.Plain, Package),
        Application.With(
            TakesALock + WritesASecret, "Sqlite.Encrypted", Application.Plain, Package,
            "Microsoft.Data.Sqlite.Core 10.0.14", "SQLitePCLRaw.bundle_e_sqlcipher 2.1.11"),
    ];

    [Theory]
    [InlineData("Sqlite.Alone", "first is held\n")]
    [InlineData("Sqlite.Encrypted", "first is held\nencrypted\nsecond is held\n")]
    public async Task Application_WithTheLeaseFile_KeepsItsOwnProviderOrNeedsNone(string name, string expected) =>
        Assert.Equal(expected, await Dotnet.SucceedAsync(packed.NewFolder(), packed.Built(name)));
}
