using System.Net;
using LockActors.Silo.Settings;
using LockActors.Wire;

namespace LockActors.Server.Tests.Security;

/// <summary>The lines of a key file.</summary>
public sealed class ApiKeyEntryTests : IDisposable
{
    private const string Hash = "sha256=0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private const string OtherHash = "sha256=fedcba9876543210fedcba9876543210fedcba9876543210fedcba9876543210";

    private const string Secret = "lak_0123456789012345678901234567890123456789-_A";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Line_OfAnEntry_IsReadBack()
    {
        var made = ApiKeyEntry.Create(
            new ApiKeyEntry
            {
                Name = "ci@build-1",
                Role = ApiRole.Admin,
                Prefixes = ["a/b c,d=%", "ü/"],
                MaxLocks = 7,
                MaxWaiters = 8,
                MaxTtl = TimeSpan.FromSeconds(9),
            },
            out var secret);

        Assert.True(ApiKeyEntry.TryParse(made.ToString(), out var read, out _));
        Assert.Equal(made.ToString(), read.ToString());
        Assert.Equal(made.Prefixes.AsEnumerable(), read.Prefixes);
        Assert.Equal(
            (7, 8, TimeSpan.FromSeconds(9)), (read.MaxLocks!.Value, read.MaxWaiters!.Value, read.MaxTtl!.Value));
        Assert.True(read.Matches(ApiKeyEntry.HashOf(secret)));
        Assert.False(read.Matches(ApiKeyEntry.HashOf(secret + "x")));
        Assert.Matches("^lak_[A-Za-z0-9_-]{43}$", secret);
        Assert.DoesNotContain(secret, made.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ci@build-1", "ci@build-1")]
    [InlineData("night shift", "night%20shift")]
    [InlineData("Größe 100%", "Gr%C3%B6%C3%9Fe%20100%25")]
    [InlineData("夜勤", "%E5%A4%9C%E5%8B%A4")]
    public void Name_OfAnyScript_IsReadBack(string name, string written)
    {
        var made = ApiKeyEntry.Create(new ApiKeyEntry { Name = name }, out _);

        Assert.StartsWith($"name={written} role=", made.ToString(), StringComparison.Ordinal);
        Assert.True(ApiKeyEntry.TryParse(made.ToString(), out var read, out _));
        Assert.Equal(name, read.Name);
    }

    [Theory]
    [InlineData("", "no name=")]
    [InlineData("name=a", "no sha256=")]
    [InlineData("name= " + Hash, "name is not valid")]
    [InlineData("name=%20 " + Hash, "name is not valid: it must not be only white space")]
    [InlineData("name=a%0Ab " + Hash, "name is not valid: it must not contain control characters")]
    [InlineData("name=LONG " + Hash, "name is not valid: it has 65 characters; the limit is 64")]
    [InlineData("name=night shift " + Hash, "unknown word; a blank is written as %20")]
    [InlineData("name=a role=root " + Hash, "role is not valid")]
    [InlineData("name=a role=1 " + Hash, "role is not valid")]
    [InlineData("name=a sha256=1234", "sha256 is not valid")]
    [InlineData("name=a prefix= " + Hash, "prefix is not valid")]
    [InlineData("name=a max-locks=-1 " + Hash, "max-locks is not valid")]
    [InlineData("name=a max-ttl-ms=0 " + Hash, "max-ttl-ms is not valid")]
    [InlineData("name=a colour=red " + Hash, "unknown word")]
    [InlineData("lak_secret", "unknown word")]
    public void Line_ThatIsNone_SaysWhyWithoutTheLine(string line, string expected)
    {
        line = line.Replace("LONG", new string('x', 65), StringComparison.Ordinal);
        Assert.False(ApiKeyEntry.TryParse(line, out _, out var error));
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.DoesNotContain("lak_", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Server_WithAKeyInItsSettings_RefusesCallersWithoutOne()
    {
        var line = CommandLine.Read(["--Auth:Keys:0", "name=a " + Hash])!;
        Assert.Empty(SettingsBinder.Bind(new SettingsSources(line), out var settings));
        await using var server = await RunningServer.StartAsync(settings: settings);

        using var answer = await server.SendAsync(HttpMethod.Get, "/v1/locks");

        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
    }

    [Theory]
    [InlineData("--Http:Address 0.0.0.0", "", "--Http:Address is '0.0.0.0'; it must be a loopback address")]
    [InlineData("--Http:Address 0.0.0.0 --open", "", null)]
    [InlineData("--Http:Address 0.0.0.0 --key-file FILE", "# one\n\nname=a " + Hash, null)]
    [InlineData("--key-file FILE", "", "--key-file names a file that holds no key.")]
    [InlineData("--key-file FILE", "# none\nlak_secret", "--key-file names a file whose line 2 is not valid")]
    [InlineData("--key-file FILE", Secret + "\nname=a " + Hash, null)]
    [InlineData("--key-file FILE", Secret + " \r\nname=a " + Hash + "\r\n", null)]
    [InlineData("--key-file FILE", Secret, "names a file with an API key but without its line (name=... sha256=...)")]
    [InlineData("--key-file FILE", "name=a " + Hash + "\nname=a " + OtherHash, null)]
    [InlineData("--key-file FILE", "name=a " + Hash + "\nname=a role=lock " + OtherHash, "named a whose roles")]
    [InlineData("--key-file FILE", "name=a " + Hash + "\nname=a prefix=b " + OtherHash, "named a whose roles")]
    [InlineData("--key-file /no/such/file", "", "--key-file is '/no/such/file'; it must be a file that can be read.")]
    [InlineData("--Http:AllowedOrigins https://a/b", "", "it must be https://HOST")]
    [InlineData("--Http:Tls:Key FILE", "", "--Http:Tls:Key is given without Http:Tls:Certificate.")]
    [InlineData("--Http:Tls:Certificate FILE", "", "which is empty.")]
    public void Settings_AboutKeysAndAddresses_AreTakenOrRefusedInOneLine(string line, string file, string? expected)
    {
        File.WriteAllText(_file, file);
        string[] args = [.. line.Split(' ').Select(word => word == "FILE" ? _file : word)];

        var errors = SettingsBinder.Bind(new SettingsSources(CommandLine.Read(args)!), out _);

        Assert.Equal(expected is null, errors.Count == 0);
        Assert.All(errors, error => Assert.DoesNotContain("lak_", error, StringComparison.Ordinal));
        if (expected is not null)
        {
            Assert.Contains(expected, errors[0], StringComparison.Ordinal);
        }
    }
}
