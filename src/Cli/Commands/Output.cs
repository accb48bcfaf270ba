using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace LockActors.Cli.Commands;

/// <summary>Writes what a command found out.</summary>
internal static class Output
{
    public static void Write<T>(TextWriter output, bool json, T value, JsonTypeInfo<T> type, string text) =>
        output.WriteLine(json ? JsonSerializer.Serialize(value, type) : text);

    /// <summary>Columns, as wide as they need to be, of texts that may be a server's.</summary>
    public static string Table(IEnumerable<string[]> texts)
    {
        var rows = texts.Select(static row => row.Select(DisplayText.Line).ToArray()).ToList();
        var widths = rows[0].Select((_, column) => rows.Max(row => row[column].Length)).ToArray();
        return string.Join('\n', rows.Select(row =>
            string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd()));
    }
}
