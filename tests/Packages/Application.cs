using System.Xml.Linq;

namespace LockActors.Packages;

/// <summary>An application beyond the reach of the repository's settings, as <c>dotnet new</c> makes it.</summary>
/// <param name="Name">Its folder.</param>
/// <param name="Sdk">The SDK of its project.</param>
/// <param name="Packages">Ids, with a version unless the package is made here.</param>
internal sealed record Application(string Name, string Sdk, params string[] Packages)
{
    public const string Plain = "Microsoft.NET.Sdk";
    public const string Web = "Microsoft.NET.Sdk.Web";
    public const string Worker = "Microsoft.NET.Sdk.Worker";

    /// <summary>Its sources by file name. Without any it is restored and not built.</summary>
    public IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

    /// <summary>The names of the libraries that it references as projects.</summary>
    public IReadOnlyList<string> Libraries { get; init; } = [];

    /// <summary>Whether it is a class library.</summary>
    public bool IsLibrary { get; init; }

    /// <summary>Its target framework.</summary>
    public string Framework { get; init; } = "net10.0";

    /// <summary>One with a program.</summary>
    public static Application With(string program, string name, string sdk, params string[] packages) =>
        new(name, sdk, packages) { Files = new Dictionary<string, string> { ["Program.cs"] = program } };

    /// <summary>Writes it to a folder of its own.</summary>
    /// <param name="root">Where the folder goes.</param>
    /// <param name="versionOf">The version of a package that is packed here.</param>
    public void WriteTo(string root, Func<string, string> versionOf)
    {
        var folder = Directory.CreateDirectory(Path.Combine(root, Name)).FullName;
        var references = Packages.Select(static package => package.Split(' ')).Select(package => new XElement(
            "PackageReference",
            new XAttribute("Include", package[0]),
            new XAttribute("Version", package.Length > 1 ? package[1] : versionOf(package[0]))));
        var libraries = Libraries.Select(static name =>
            new XElement("ProjectReference", new XAttribute("Include", $"../{name}/{name}.csproj")));
        var project = new XElement(
            "Project",
            new XAttribute("Sdk", Sdk),
            new XElement(
                "PropertyGroup",
                new XElement("TargetFramework", Framework),
                new XElement("OutputType", IsLibrary ? "Library" : "Exe"),
                new XElement("Nullable", "enable"),
                new XElement("ImplicitUsings", "enable"),
                new XElement("TreatWarningsAsErrors", "true"),
                new XElement("MSBuildTreatWarningsAsErrors", "true"),
                new XElement("NuGetAuditMode", "all")),
            new XElement("ItemGroup", references, libraries));
        File.WriteAllText(Path.Combine(folder, $"{Name}.csproj"), project.ToString());
        foreach (var (name, text) in Files)
        {
            File.WriteAllText(Path.Combine(folder, name), text);
        }
    }
}
