using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace LockActors.Cli.Commands;

/// <summary>Writes a command's results as text or JSON.</summary>
internal static class Output
{
    public static void Write<T>(TextWriter output, bool json, T value, JsonTypeInfo<T> type, string text) =>
        output.WriteLine(json ? JsonSerializer.Serialize(value, type) : text);

    /// <summary>Formats rows as aligned columns, escaping text that may come from a server.</summary>
    public static string Table(IEnumerable<string[]> texts)
    {
        var rows = texts.Select(static row => row.Select(DisplayText.Line).ToArray()).ToList();
        var widths = rows[0].Select((_, column) => rows.Max(row => row[column].Length)).ToArray();
        return string.Join('\n', rows.Select(row =>
            string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd()));
    }
}
