using System.Text;

namespace LockActors.Redis.Scripts;

/// <summary>Reads the <c>.lua</c> files that are embedded in this assembly.</summary>
internal static class LuaFiles
{
    /// <summary>Joins files in order. Comment lines and indentation are left out, so Redis is sent only code.</summary>
    public static string Read(params ReadOnlySpan<string> names)
    {
        var code = new StringBuilder();
        foreach (var name in names)
        {
            var file = typeof(LuaFiles).Assembly.GetManifestResourceStream(name)
                ?? throw new InvalidOperationException($"The Lua script {name} is not embedded.");
            using var reader = new StreamReader(file);
            while (reader.ReadLine()?.Trim() is { } line)
            {
                if (line.Length > 0 && !line.StartsWith("--", StringComparison.Ordinal))
                {
                    code.Append(line).Append('\n');
                }
            }
        }

        return code.ToString();
    }
}
