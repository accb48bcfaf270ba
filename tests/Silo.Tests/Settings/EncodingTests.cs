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

    [Fact]
    public void Settings_InACodePage_AreRefusedWithThePlace()
    {
        File.WriteAllText(_file, Text, Encoding.Latin1);

        Assert.Matches("is not UTF-8 at line 2, character 18", Assert.Throws<ServerHostException>(Read).Message);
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
