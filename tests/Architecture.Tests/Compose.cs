using YamlDotNet.RepresentationModel;

namespace LockActors.Architecture.Tests;

/// <summary>Reads docker-compose.yml with Docker Compose, which needs no container engine for that.</summary>
internal static class Compose
{
    /// <summary>The Docker plugin if it is installed, or else the standalone program. Null if there is neither.
    /// </summary>
    public static string[]? Command { get; } =
        Programs.IsOnPath("docker") && Programs.Run("docker", "compose", "version").Code == 0 ? ["docker", "compose"]
        : Programs.IsOnPath("docker-compose") ? ["docker-compose"]
        : null;

    /// <summary>The services, with their variables and anchors resolved.</summary>
    /// <param name="environment">Arguments of <c>env</c> that set or remove variables.</param>
    public static YamlMappingNode ReadServices(params string[] environment)
    {
        var (code, output, errors) = Programs.Capture(
            "env", [.. environment, .. Command!, "-f", "docker-compose.yml", "config"]);

        Assert.True(code == 0, errors);
        return (YamlMappingNode)Yaml.Documents(output).Single()["services"];
    }
}
