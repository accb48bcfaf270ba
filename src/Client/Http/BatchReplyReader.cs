using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Reads the replies to a batch as they stream in, and stops at the first invalid line.</summary>
internal static class BatchReplyReader
{
    private const int LongestLine = 64 * 1024;

    public static async IAsyncEnumerable<BatchReply> ReadAsync(
        Stream lines, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = PipeReader.Create(lines);
        try
        {
            var isOver = false;
            while (!isOver)
            {
                var read = await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
                var rest = read.Buffer;
                isOver = read.IsCompleted;
                while (rest.PositionOf((byte)'\n') is { } end)
                {
                    if (Parse(rest.Slice(0, end)) is not { } reply)
                    {
                        yield break;
                    }

                    yield return reply;
                    rest = rest.Slice(rest.GetPosition(1, end));
                }

                isOver |= rest.Length > LongestLine;
                reader.AdvanceTo(rest.Start, rest.End);
            }
        }
        finally
        {
            await reader.CompleteAsync().ConfigureAwait(false);
        }
    }

    private static BatchReply? Parse(ReadOnlySequence<byte> line)
    {
        try
        {
            var json = new Utf8JsonReader(line);
            return JsonSerializer.Deserialize(ref json, WireJson.Default.BatchReply);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
