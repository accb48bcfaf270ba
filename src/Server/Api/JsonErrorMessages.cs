using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using LockActors.Server.Requests;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

/// <summary>Explains a JSON error to a client, without exposing .NET type names.</summary>
internal static class JsonErrorMessages
{
    private static readonly Dictionary<string, string> Expected = new(StringComparer.Ordinal)
    {
        ["key"] = "a string",
        ["holder"] = "a string",
        ["owner"] = "a string",
        ["reentrancyScope"] = "a string with a UUID",
        ["requestId"] = "a string with a UUID",
        ["leaseId"] = "a string of 32 hexadecimal digits",
        ["mode"] = $"a string; the modes are: {WireEnumNames.Modes}",
        ["raises"] = "a string of 32 hexadecimal digits",
        ["limit"] = "a whole number from 1 to 10000",
        ["allowMixedLimits"] = "true or false",
        ["permits"] = "a whole number from 1 to 100",
        ["ttlMs"] = "a whole number of milliseconds",
        ["waitMs"] = "a whole number of milliseconds",
        ["waitedMs"] = "a whole number of milliseconds",
        ["holdMs"] = "a whole number of milliseconds",
        ["token"] = "a whole number",
        ["tokenBlock"] = "a whole number, at most 1024",
        ["askedAt"] = "a date and time such as 2030-01-31T12:00:00Z",
        ["rememberMs"] = "a whole number of milliseconds",
        ["held"] = "a list of objects with key and leaseId",
        ["acquire"] = "an object with the fields of an acquire",
        ["release"] = "an object with the fields of a release",
        ["calls"] = "a list of objects with key and either acquire or release, or else waits",
        ["renewals"] = "a list of objects with key, leaseId and ttlMs",
        ["scope"] = "a string: key, family or all",
        ["timeouts"] = $"a whole number from 0 to {WaitsBody.MaxCount}",
        ["reportId"] = $"a whole number from 0 to {WaitsBody.MaxReportId}",
        ["unanswered"] = $"a whole number from 0 to {WaitsBody.MaxCount}",
        ["overloaded"] = $"a whole number from 0 to {WaitsBody.MaxCount}",
        ["count"] = $"a whole number from 0 to {WaitsBody.MaxCount}",
        ["handOffs"] = "a list of objects with waitMs and count",
        ["failedWaits"] = "a list of objects with waitMs and count",
        ["holders"] = "a list of objects with name and waitCausedMs",
        ["name"] = "a string",
        ["waitCausedMs"] = "a whole number of milliseconds",
        ["backlog"] = "an object with clientId, process and count",
        ["clientId"] = $"a whole number from 0 to {WaitsBody.MaxReportId}",
        ["process"] = "a string",
        ["longestWaitMs"] = "a whole number of milliseconds",
        ["failed"] = "a whole number",
        ["waitedForOthersMs"] = "a whole number of milliseconds",
        ["reason"] = "a string",
        ["keep"] = "true or false",
        ["confirm"] = "true or false",
    };

    public static ApiError Explain(JsonException error, JsonTypeInfo type)
    {
        if (error.Message.StartsWith("The maximum configured depth", StringComparison.Ordinal))
        {
            return Refuse($"The body is nested too deeply; the limit is {type.Options.MaxDepth} levels.", null);
        }

        var field = FieldOf(error.Path);
        if (field is null)
        {
            return Refuse($"The body is not a valid JSON object{LocationOf(error)}.", null);
        }

        if (error.Message.StartsWith("Duplicate", StringComparison.Ordinal))
        {
            return Refuse($"{ApiError.Cut(error.Path!["$.".Length..])} appears in the body more than once.", field);
        }

        // A syntax error has the reader's exception as its inner exception; a type mismatch does not.
        if (error.InnerException is JsonException)
        {
            return Refuse($"The body is not valid JSON{LocationOf(error)}.", null);
        }

        // The invalid value may be nested, as in calls[0].acquire.ttlMs. An invalid list item is reported for its list.
        var wrong = error.Path!["$.".Length..];
        if (wrong.Length > 1 && wrong[^1] == ']' && char.IsAsciiDigit(wrong[^2]))
        {
            wrong = wrong[..wrong.LastIndexOf('[')];
        }

        var name = NameOf(wrong);
        return IsKnown(type, wrong.Split('.'))
            ? Refuse($"{ApiError.Cut(wrong)} must be {Expected.GetValueOrDefault(name, "of another type")}.", field)
            : Refuse($"{ApiError.Cut(wrong)} is not a field of this request.", field);
    }

    private static bool IsKnown(JsonTypeInfo type, ReadOnlySpan<string> steps)
    {
        var name = NameOf(steps[0]);
        if (type.Properties.FirstOrDefault(property => property.Name == name) is not { } property)
        {
            return false;
        }

        var inside = type.Options.GetTypeInfo(property.PropertyType);
        return steps.Length == 1 || IsKnown(
            inside.ElementType is { } element ? type.Options.GetTypeInfo(element) : inside, steps[1..]);
    }

    /// <summary>Returns a field's name without its list index.</summary>
    private static string NameOf(string step)
    {
        var last = step[(step.LastIndexOf('.') + 1)..];
        var list = last.IndexOf('[', StringComparison.Ordinal);
        return list < 0 ? last : last[..list];
    }

    private static ApiError Refuse(string detail, string? field) =>
        new(StatusCodes.Status400BadRequest, detail, field);

    private static string? FieldOf(string? path)
    {
        if (path is null || !path.StartsWith("$.", StringComparison.Ordinal))
        {
            return null;
        }

        var end = path.IndexOfAny(['.', '['], 2);
        return ApiError.Cut(end < 0 ? path[2..] : path[2..end]);
    }

    private static string LocationOf(JsonException error) => error.LineNumber is { } line
        ? string.Create(
            CultureInfo.InvariantCulture, $": line {line + 1}, byte {(error.BytePositionInLine ?? 0) + 1}")
        : "";
}
