using System.Text;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Tests.Settings;

/// <summary>Text files as editors save them.</summary>
public sealed class EncodingTests : IDisposable
{
    private const string Text = "{\"LockActors\":\n{\"Audit:File\":\"Pr\u00FCfung\"}}";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void Settings_WithAByteOrderMark_AreRead(string encoding)
    {
        File.WriteAllText(_file, Text, Encoding.GetEncoding(encoding));

        Assert.Equal("Pr\u00FCfung", Read().Find("Audit:File")?.Value);
    }

    [Theory]
    [InlineData(Text, "Audit:File")]
    [InlineData("{\"LockActors\":{\"Auth:Keys\":\"name=J\u00F6rg\"}}", "Auth:Keys")]
    [InlineData("{\"LockActors\":{\"Auth:Keys\":[\"name=J\u00F6rg\"]}}", "Auth:Keys:0")]
    public void Value_InACodePage_IsRefusedByItsName(string text, string setting)
    {
        File.WriteAllText(_file, text, Encoding.Latin1);

        var error = Assert.Throws<ServerHostException>(() => SettingsBinder.Bind(Read(), out _));

        Assert.Matches($"LockActors:{setting} in .* is not UTF-8", error.Message);
        Assert.Equal(ServerHostException.UsageExitCode, error.ExitCode);
    }

    [Theory]
    [InlineData("// f\u00FCr J\u00F6rg\n{\"LockActors\":{\"Audit:File\":\"audit\"}}")]
    [InlineData("{\"LockActors\":{\"Audit:File\":\"audit\" /* Pr\u00FCfung */}}")]
    [InlineData("{\"B\u00FCro\":{\"City\":\"K\u00F6ln\"},\"LockActors\":{\"Audit:File\":\"audit\"}}")]
    public void Settings_WithACodePageOutsideTheirValues_AreRead(string text)
    {
        File.WriteAllText(_file, text, Encoding.Latin1);

        Assert.Equal("audit", Read().Find("Audit:File")?.Value);
    }

    [Fact]
    public void Value_InACodePage_ThatIsOverridden_IsIgnored()
    {
        File.WriteAllText(_file, Text, Encoding.Latin1);

        var sources = new SettingsSources(CommandLine.Read(["--settings", _file, "--Audit:File", "audit"])!);

        Assert.Equal("audit", sources.Find("Audit:File")?.Value);
    }

    [Fact]
    public void Keys_InACodePage_AreRefusedWithThePlace_ButNotTheirComments()
    {
        File.WriteAllText(_file, $"# J\u00F6rg\nname=J\u00F6rg role=read sha256={1:D64}", Encoding.Latin1);
        var settings = new AuthSettings { KeyFile = _file };

        var problem = Assert.Single(settings.Validate(new(settings)));

        Assert.Matches("is not UTF-8 at line 2, character 7", problem.ErrorMessage);
    }

    private SettingsSources Read() => new(CommandLine.Read(["--settings", _file])!);
}
