using LockActors.Silo.Settings;

namespace LockActors.Silo.Tests.Settings;

/// <summary>Settings from the command line, the environment and a JSON file. No other test runs beside these, because
/// the environment belongs to the whole process.</summary>
[CollectionDefinition(nameof(SettingsTests), DisableParallelization = true)]
[Collection(nameof(SettingsTests))]
public sealed class SettingsTests : IDisposable
{
    private const string PortVariable = "LOCKACTORS_HTTP__PORT";
    private const string StoreVariable = "LOCKACTORS_STORE";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(PortVariable, null);
        Environment.SetEnvironmentVariable(StoreVariable, null);
        Environment.SetEnvironmentVariable("LockActors__Http__Port", null);
        File.Delete(_file);
    }

    [Theory]
    [InlineData("", 8080, false)]
    [InlineData("--port 9000", 9000, false)]
    [InlineData("--port=0 --demo", 0, true)]
    [InlineData("--Http:Port 9000 --demo=true", 9000, true)]
    public void Read_OfFlags_ReadsThem(string line, int port, bool demo)
    {
        var settings = Read(line);

        Assert.Equal((port, demo), (settings.Http.Port, settings.Demo));
    }

    [Theory]
    [InlineData("", "None")]
    [InlineData("--redis a:1", "Redis")]
    [InlineData("--redis a:1,b:2,c:3", "Redlock")]
    [InlineData("--store redlock", "Redlock")]
    [InlineData("--postgres Host=db;Username=u", "Postgres")]
    [InlineData("--Store:Kind Redis", "Redis")]
    public void Read_OfAStore_KnowsItsKind(string line, string kind) =>
        Assert.Equal(kind, Read(line).Store.EffectiveKind.ToString());

    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("1.5s", 1_500)]
    [InlineData("5m", 300_000)]
    [InlineData("1h", 3_600_000)]
    [InlineData("1d", 86_400_000)]
    [InlineData("00:00:30", 30_000)]
    public void Read_OfATime_KnowsItsUnit(string text, double milliseconds) =>
        Assert.Equal(milliseconds, Read($"--Limits:MaxTtl {text}").Limits.MaxTtl.TotalMilliseconds);

    [Theory]
    [InlineData("--Limits:MaxWait", "2h", "Waits have no limit")]
    [InlineData("--Store:Linger", "5ms", "A released lease is removed at once")]
    public void Setting_OfAnEarlierRelease_IsIgnoredWithOneLine(string name, string value, string reason)
    {
        string[] line = [name, value];

        Read(line);

        Assert.Equal(
            $"{name} is ignored. {reason}; leave it out.",
            Assert.Single(SettingsBinder.Ignored(new SettingsSources(CommandLine.Read(line)!))));
        Assert.Empty(SettingsBinder.Ignored(new SettingsSources(CommandLine.Read([])!)));
    }

    [Theory]
    [InlineData("24:00:00", 24, true)]
    [InlineData("1.00:00:00", 1, false)]
    [InlineData("24:00:00:00", 24, false)]
    [InlineData("12:00:00", 0.5, false)]
    [InlineData("12:00", 0.5, false)]
    [InlineData("24h", 1, false)]
    public void Time_WhoseHoursAreReadAsDays_KeepsItsValueWithAWarning(string text, double days, bool warns)
    {
        string[] line = ["--Store:FenceRetention", text];

        Assert.Equal(days, Read(line).Store.FenceRetention?.TotalDays);
        Assert.Equal(
            warns ? ["--Store:FenceRetention is '24:00:00', which means 24 days. Write 24h for hours, or 24d."] : [],
            SettingsBinder.Warnings(new SettingsSources(CommandLine.Read(line)!)));
    }

    [Fact]
    public void Masters_ThatAnOverrideEmpties_AreEachNamedAsEmpty()
    {
        Write("""{ "LockActors": { "Store": { "Masters": ["a:1", "b:1", "c:1", "d:1", "e:1"] } } }""");

        var errors = ErrorsOf("--settings", _file, "--Store:Masters:3", "", "--Store:Masters:4", "");

        Assert.Collection(
            errors,
            static error => Assert.StartsWith("--Store:Masters:3 is empty", error),
            static error => Assert.StartsWith("--Store:Masters:4 is empty", error));
    }

    [Fact]
    public void Sources_ThatDisagree_CommandLineBeatsEnvironmentBeatsFile()
    {
        Write("""{ "LockActors": { "Http": { "Port": 1 }, "Limits": { "MaxTtl": "1m", "LockDelay": "1s" } } }""");
        Environment.SetEnvironmentVariable(PortVariable, "2");

        Assert.Equal(3, Read("--port", "3", "--settings", _file).Http.Port);
        Assert.Equal(2, Read("--settings", _file).Http.Port);
        Environment.SetEnvironmentVariable(PortVariable, null);
        Assert.Equal(1, Read("--settings", _file).Http.Port);
        Assert.Equal(TimeSpan.FromMinutes(1), Read("--settings", _file).Limits.MaxTtl);
    }

    /// <summary>The usual form of .NET applications.</summary>
    [Fact]
    public void Variable_WithTwoUnderscores_IsRead()
    {
        Environment.SetEnvironmentVariable("LockActors__Http__Port", "2");

        Assert.Equal(2, Read().Http.Port);
        Environment.SetEnvironmentVariable("LockActors__Http__Port", "http");
        Assert.Equal(["LockActors__Http__Port is 'http'; it must be 0 to 65535."], ErrorsOf());
        Environment.SetEnvironmentVariable(PortVariable, "3");
        Assert.Equal(3, Read().Http.Port);
    }

    [Theory]
    [InlineData("LOCKACTORS_STORE_KIND", "redis", ". The setting is LOCKACTORS_STORE__KIND.")]
    [InlineData("LOCKACTORS_KEY_FILE", "ops.key", ". The setting is LOCKACTORS_AUTH__KEYFILE.")]
    [InlineData("LOCKACTORS_REDIS", "redis:6379", ". The setting is LOCKACTORS_STORE__MASTERS.")]
    [InlineData("LOCKACTORS_PORT", "80", ". The setting is LOCKACTORS_HTTP__PORT.")]
    [InlineData("LOCKACTORS_PORT", "tcp://10.0.0.1:80", null)]
    [InlineData("LockActors__StoreKind", "redis", ". The setting is LOCKACTORS_STORE__KIND.")]
    [InlineData("LockActors__Stor__Kind", "redis", ": it is not a setting of this server.")]
    [InlineData("LockActors__Store__Masters__0", "a:1", null)]
    [InlineData("LOCKACTORS_HTTP_PORT", "tcp://10.0.0.1:80", null)]
    [InlineData("LOCKACTORS_API_KEY", "lak_x", null)]
    public void Variable_ThatIsNoSetting_IsAWarningThatNamesTheRightOne(string name, string value, string? expected)
    {
        Environment.SetEnvironmentVariable(name, value);
        try
        {
            Assert.Equal(
                expected is null ? [] : [$"{name} is ignored{expected}"],
                SettingsBinder.Ignored(new SettingsSources(CommandLine.Read([])!)));
        }
        finally
        {
            Environment.SetEnvironmentVariable(name, null);
        }
    }

    [Fact]
    public void Masters_OfTwoSources_AreThoseOfTheOneThatCountsMost()
    {
        Write("""{ "LockActors": { "Store": { "Masters": [ "a:1,password=p", "b:2", "c:3" ] } } }""");

        Assert.Equal(["a:1,password=p", "b:2", "c:3"], Read("--settings", _file).Store.Masters);
        Assert.Equal(["d:4"], Read("--settings", _file, "--redis", "d:4").Store.Masters);
    }

    [Theory]
    [InlineData("--frob", "unknown argument '--frob'")]
    [InlineData("9000", "unknown argument '9000'")]
    [InlineData("--port", "Required argument missing for option: '--port'")]
    [InlineData("--port x", "--port is 'x'; it must be 0 to 65535.")]
    [InlineData("--port 65536", "--port is '65536'; it must be 0 to 65535.")]
    [InlineData("--port=-1", "--port is '-1'; it must be 0 to 65535.")]
    [InlineData("--port= --demo", "--port is '--demo'; it must be 0 to 65535.")]
    [InlineData("--demo=maybe", "unknown argument 'maybe'")]
    [InlineData("--store sql", "--store is 'sql'; it must be none, redis, redlock, postgres or file.")]
    [InlineData("--store 1", "--store is '1'; it must be none, redis, redlock, postgres or file.")]
    [InlineData("--redis a:b", "--redis is 'a:b'; it must be HOST:PORT")]
    [InlineData("--store redlock --redis a,b,A:6379", "names a:6379 twice; each master must be a separate Redis.")]
    [InlineData("--redis a:0", "--redis is 'a:0'; it must be HOST:PORT")]
    [InlineData("--store postgres",
        "--store is postgres, which needs Store:Postgres (--postgres 'Host=...;Database=...;Username=...').")]
    [InlineData("--store redis --postgres Host=h;Password=hush", "--postgres is for Store:Kind postgres.")]
    [InlineData("--postgres Hist=h;Password=hush",
        "--postgres must be an Npgsql connection string: Host=...;Database=...;Username=....")]
    [InlineData("--redis a:1,b:2", "--redis asks for redlock, which takes 3 to 15 masters, not 2.")]
    [InlineData("--store redis --redis a:1,b:2,c:3", "--store is redis, which takes one master, not 3;")]
    [InlineData("--store none --redis a:1", "--store is none, which takes no Redis master.")]
    [InlineData("--redis-young perhaps", "--redis-young is 'perhaps'; it must be exclude, allow or catch-up.")]
    [InlineData("--Store:NodeTimeout 1ms", "--Store:NodeTimeout is '1ms'; it must be 5ms to 5s.")]
    [InlineData("--Http:Address here", "--Http:Address is 'here'; it must be an IP address.")]
    [InlineData("--Http:Address 0.0.0.0", "--Http:Address is '0.0.0.0'; it must be a loopback address")]
    [InlineData("--Http:MaxHold 11m", "--Http:MaxHold is '11m'; it must be 0s to 10m.")]
    [InlineData("--Drain:Timeout 3", "--Drain:Timeout is '3'; it must be a time with its unit, 1s to 10m.")]
    [InlineData("--Auth:SessionKeys /proc/keys", "is '/proc/keys'; it must be a folder that can be written to.")]
    [InlineData("--Auth:SessionKeys /proc/self", "is '/proc/self'; it must be a folder that can be written to.")]
    [InlineData("--Drain:Delay -1s", "--Drain:Delay is '-1s'; it must be 0s to 10m.")]
    [InlineData("--Limits:MaxTtl 25h", "--Limits:MaxTtl is 25h; it must be 100ms to 1d.")]
    [InlineData("--Limits:MinTtl 20m", "--Limits:MinTtl is 20m; it must be 10ms to 10m.")]
    [InlineData("--Metrics:KeyFamilies a/*,b\a", "Metrics:KeyFamilies item 2")]
    [InlineData("--Limits:MaxWaiters many", "--Limits:MaxWaiters is 'many'; it must be a whole number.")]
    [InlineData("--Limits:MaxWaiters 99999999999", "'99999999999'; it must be a whole number.")]
    [InlineData("--Limits:MaxTtl 99999999999999999999d", "it must be such as 500ms")]
    [InlineData("--Limits:MaxTttl 1m", "--Limits:MaxTttl is not a setting of this server.")]
    [InlineData("--settings nowhere.json", "--settings names 'nowhere.json', which does not exist.")]
    public void Read_OfABadValue_IsOneLineThatNamesIt(string line, string expected)
    {
        var error = Assert.Single(ErrorsOf(Split(line)));

        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', error);
    }

    [Fact]
    public void BadValues_AreAllNamed() =>
        Assert.Equal(2, ErrorsOf("--port", "x", "--Drain:Timeout", "never").Count);

    [Fact]
    public void BadValue_OfTheEnvironment_IsNamedByItsVariable()
    {
        Environment.SetEnvironmentVariable(PortVariable, "http");

        Assert.Equal([$"{PortVariable} is 'http'; it must be 0 to 65535."], ErrorsOf());
    }

    /// <summary>It would leave the leases in memory.</summary>
    [Fact]
    public void ValueOfASection_InTheEnvironment_IsRefused()
    {
        Environment.SetEnvironmentVariable(StoreVariable, "redis");

        Assert.Equal(
            [$"{StoreVariable} is not a setting of this server, but a section with settings such as Store:Kind."],
            ErrorsOf());
    }

    [Fact]
    public void BadValue_OfAFile_IsNamedByItsPlaceAndKeepsThePassword()
    {
        Write("""{ "LockActors": { "Store": { "Masters": [ "here:there,password=secret" ] } } }""");

        Assert.Equal(
            [$"LockActors:Store:Masters:0 in {Path.GetFileName(_file)} is 'here:there'; "
                + "it must be HOST:PORT, or several separated by commas."],
            ErrorsOf("--settings", _file));
    }

    [Fact]
    public void File_ThatIsNoJson_IsNamed()
    {
        Write("{");

        Assert.StartsWith(
            $"{Path.GetFileName(_file)} is not a JSON file of settings: ",
            Assert.Single(ErrorsOf("--settings", _file)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "Store": { "Kind": "redis" } }""", false)]
    [InlineData("""{ "LockActor": { "Store": { "Kind": "redis" } } }""", false)]
    [InlineData("""{ "LockActors": { "Store": { "Kind": "redis" } } }""", true)]
    public void File_WithoutTheSection_IsAWarning(string text, bool hasSection)
    {
        Write(text);

        var warning = new SettingsSources(CommandLine.Read(["--settings", _file])!).Overlooked();

        var expected = Path.GetFileName(_file)
            + " has no settings in a section LockActors, and nothing else in it is read.";
        Assert.Equal(hasSection ? null : expected, warning);
    }

    private static ServerSettings Read(string line) => Read(Split(line));

    private static ServerSettings Read(params string[] args)
    {
        var errors = SettingsBinder.Bind(new SettingsSources(CommandLine.Read(args)!), out var settings);
        Assert.True(errors.Count == 0, string.Join('\n', errors));
        return settings;
    }

    private static IReadOnlyList<string> ErrorsOf(params string[] args)
    {
        try
        {
            var errors = SettingsBinder.Bind(new SettingsSources(CommandLine.Read(args)!), out _);
            Assert.NotEmpty(errors);
            return errors;
        }
        catch (ServerHostException failure)
        {
            Assert.Equal(ServerHostException.UsageExitCode, failure.ExitCode);
            return [failure.Message];
        }
    }

    private static string[] Split(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private void Write(string text) => File.WriteAllText(_file, text);
}
