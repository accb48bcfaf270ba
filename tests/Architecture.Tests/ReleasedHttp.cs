using System.Text.Json;

namespace LockActors.Architecture.Tests;

/// <summary>Compares the HTTP API of an earlier release, as an OpenAPI document, with today's.</summary>
internal static class ReleasedHttp
{
    /// <summary>Texts for people, and examples.</summary>
    private static readonly string[] Free = ["description", "summary", "title", "example", "info", "tags", "default"];

    /// <summary>What an HTTP client of the earlier release would miss, by its place in the document.</summary>
    public static IEnumerable<string> Missing(string released, string now)
    {
        using var before = JsonDocument.Parse(released);
        using var after = JsonDocument.Parse(now);
        return [.. Missing(before.RootElement, after.RootElement, "")];
    }

    private static IEnumerable<string> Missing(JsonElement before, JsonElement after, string place) =>
        before.ValueKind switch
        {
            _ when after.ValueKind != before.ValueKind && !IsWider(after, before) => [$"http {place}"],
            JsonValueKind.Object => before.EnumerateObject().Where(member => IsPromised(place, member.Name))
                .SelectMany(member => after.TryGetProperty(member.Name, out var found)
                    ? Missing(member.Value, found, $"{place}/{member.Name}")
                    : [$"http {place}/{member.Name}"])
                .Concat(Needs(after, place).Except(Needs(before, place))
                    .Select(field => $"http {place}/required: {field} is new")),
            JsonValueKind.Number => AllowsAsMuch(after.GetDouble(), before.GetDouble(), place)
                ? []
                : [$"http {place}: {before}"],

            // Parameters, values and types: each must be there, in any place.
            JsonValueKind.Array => before.EnumerateArray().Where(one => !after.EnumerateArray().Any(
                    other => !Missing(one, other, "").Any()))
                .Select(one => $"http {place}: {Name(one)}"),
            _ => before.ToString() == after.ToString() || IsWider(after, before) ? [] : [$"http {place}: {before}"],
        };

    /// <summary>A field may have any name. A request may need less than it did, and an answer must have what it
    /// had.</summary>
    private static bool IsPromised(string place, string name) =>
        place.EndsWith("/properties", StringComparison.Ordinal)
        || !(Free.Contains(name) || (IsRequest(place) && name == "required"));

    private static bool IsRequest(string place) =>
        place.EndsWith("Body", StringComparison.Ordinal) && !place.EndsWith("/requestBody", StringComparison.Ordinal);

    /// <summary>The fields that a request must have.</summary>
    private static IEnumerable<string> Needs(JsonElement schema, string place) =>
        IsRequest(place) && schema.TryGetProperty("required", out var fields)
            ? fields.EnumerateArray().Select(Name)
            : [];

    private static bool AllowsAsMuch(double after, double before, string place) =>
        Path.GetFileName(place).StartsWith("min", StringComparison.Ordinal) ? after <= before : after >= before;

    /// <summary>A type that may also be null.</summary>
    private static bool IsWider(JsonElement after, JsonElement before) =>
        after.ValueKind == JsonValueKind.Array && before.ValueKind == JsonValueKind.String
        && after.EnumerateArray().Any(type => type.ToString() == before.ToString());

    private static string Name(JsonElement item) =>
        item.ValueKind == JsonValueKind.Object && item.TryGetProperty("name", out var name) ? $"{name}" : $"{item}";
}
