namespace LockActors.Architecture.Tests;

/// <summary>The one-way arrows between projects, docs/ARCHITECTURE.md, "Projects".</summary>
internal static class Arrows
{
    private const string OrleansPackages = "Microsoft.Orleans.";
    private static readonly string[] OrleansProjects = ["Client.Orleans", "Contracts", "Grains", "Silo", "TestingHost"];
    private static readonly string[] SiloPackages =
        ["Microsoft.Orleans.Server", "Microsoft.Orleans.Runtime", "Microsoft.Orleans.TestingHost"];

    public static IReadOnlyDictionary<string, string[]> Allowed { get; } = new Dictionary<string, string[]>
    {
        ["Abstractions"] = [],
        ["Engine"] = ["Abstractions"],
        ["Runtime"] = ["Abstractions"],
        ["Actors"] = ["Engine", "Runtime"],
        ["Redis"] = ["Actors", "Redis.Recipes"],
        ["Redis.Recipes"] = ["Client"],
        ["Sqlite"] = ["Actors", "Client"],
        ["Wire"] = ["Abstractions"],
        ["Client"] = ["Runtime"],
        ["DistributedLock"] = ["Client"],
        ["Fencing"] = ["Client"],
        ["EntityFrameworkCore"] = ["Fencing"],
        ["FusionCache"] = ["Client"],
        ["Hosting"] = ["Client"],
        ["Jobs"] = ["Client"],
        ["Client.Http"] = ["Client", "Wire"],
        ["Contracts"] = ["Runtime"],
        ["Grains"] = ["Actors", "Contracts"],
        ["Analyzers"] = [],
        ["Client.Orleans"] = ["Analyzers", "Client", "Contracts"],
        ["TestingHost"] = ["Client.Orleans", "Grains"],
        ["OpenTelemetry"] = ["Abstractions"],
        ["Server"] = ["Runtime", "Wire"],
        ["Silo"] = ["Client.Orleans", "Grains", "OpenTelemetry", "Redis", "Server", "Sqlite"],
        ["Cli"] = ["Redis", "Sqlite"],
        ["Templates"] = [],
        ["Aspire.Client"] = ["Client.Http", "Hosting", "OpenTelemetry"],
        ["Aspire.Hosting"] = ["Silo", "Wire"],
        ["LockActors"] = ["Actors", "Client", "Client.Http", "Client.Orleans", "Redis"],
    };

    public static IEnumerable<string> Check(IReadOnlyCollection<ProjectFile> projects)
    {
        var byName = projects.ToDictionary(project => project.Name);
        return projects.SelectMany(project => CheckOne(project, byName));
    }

    private static IEnumerable<string> CheckOne(ProjectFile project, Dictionary<string, ProjectFile> byName)
    {
        if (project.Folder == "src")
        {
            foreach (var target in project.Projects.Except(Allowed.GetValueOrDefault(project.Name, [])))
            {
                yield return $"{project.Name} -> {target} is not an allowed arrow";
            }

            foreach (var package in project.Packages.Where(IsOrleans).Where(_ => !MayUseOrleans(project)))
            {
                yield return $"{project.Name} -> {package}: only {string.Join(", ", OrleansProjects)} know Orleans";
            }
        }

        if (project.Name == "Client.Orleans")
        {
            var packages = Closure(project, byName).SelectMany(known => known.Packages);
            foreach (var package in packages.Intersect(SiloPackages))
            {
                yield return $"{project.Name} pulls in {package}: a client app must not carry a silo";
            }
        }
    }

    /// <summary>The same for what the restore resolved, packages of packages included.</summary>
    public static IEnumerable<string> CheckResolved(IEnumerable<string> clientPackages) =>
        clientPackages.Intersect(SiloPackages).Select(package => $"a client app resolves {package}");

    private static bool MayUseOrleans(ProjectFile project) => OrleansProjects.Contains(project.Name);

    private static bool IsOrleans(string package) => package.StartsWith(OrleansPackages, StringComparison.Ordinal);

    private static IEnumerable<ProjectFile> Closure(ProjectFile project, Dictionary<string, ProjectFile> byName) =>
        project.Projects.Where(byName.ContainsKey).SelectMany(name => Closure(byName[name], byName)).Prepend(project);
}
