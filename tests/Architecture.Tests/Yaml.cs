using YamlDotNet.RepresentationModel;

namespace LockActors.Architecture.Tests;

internal static class Yaml
{
    /// <summary>The root node of each document in a text.</summary>
    public static IEnumerable<YamlNode> Documents(string text)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        return stream.Documents.Select(static document => document.RootNode);
    }
}
