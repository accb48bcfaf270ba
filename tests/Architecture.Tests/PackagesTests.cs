using System.Xml.Linq;

namespace LockActors.Architecture.Tests;

/// <summary>What applications add to themselves can be packed.</summary>
public sealed class PackagesTests
{
    [Fact]
    public void Libraries_ArePackedWithADescription() => Report.None(
        ProjectFile.All.Where(project => project.Folder == "src")
            .SelectMany(project => Check(project.Path, Repository.ReadText(project.Path))));

    [Fact]
    public void Versions_AreOfPackagesThatAProjectReferences()
    {
        string[] kinds = [".csproj", ".props", ".targets"];
        var referenced = Repository.Files.Where(path => kinds.Contains(Path.GetExtension(path)))
            .SelectMany(static path => Included(XDocument.Parse(Repository.ReadText(path)), "PackageReference"));
        var groups = XDocument.Parse(Repository.ReadText("Directory.Packages.props")).Descendants("ItemGroup")
            .Where(static group => !$"{group.Attribute("Label")}".Contains("Transitive", StringComparison.Ordinal));

        Report.None(groups.SelectMany(static group => Included(group, "PackageVersion")).Except(referenced));
    }

    [Theory]
    [InlineData("<Project Sdk=\"Microsoft.NET.Sdk\" />", "is not packable")]
    [InlineData(
        "<Project Sdk=\"Microsoft.NET.Sdk\"><P><IsPackable>true</IsPackable></P></Project>", "has no description")]
    public void Check_OfALibraryThatDoesNotSay_NamesIt(string xml, string expected) =>
        Report.Some(Check("src/A/A.csproj", xml), $"src/A/A.csproj {expected}");

    private static IEnumerable<string> Included(XContainer xml, string item) =>
        xml.Descendants(item).Attributes("Include").Select(static include => include.Value);

    private static IEnumerable<string> Check(string path, string xml)
    {
        var project = XDocument.Parse(xml).Root!;
        if (project.Attribute("Sdk")?.Value != "Microsoft.NET.Sdk" || Value("OutputType") == "Exe"
            || Value("IsRoslynComponent") == "true")
        {
            yield break;
        }

        if (Value("IsPackable") != "true")
        {
            yield return $"{path} is not packable";
        }
        else if (string.IsNullOrWhiteSpace(Value("Description")))
        {
            yield return $"{path} has no description";
        }

        string? Value(string name) => project.Descendants(name).FirstOrDefault()?.Value;
    }
}
