using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Requests;

/// <summary>Writes JSON and problem details responses.</summary>
internal static class JsonResponses
{
    public static Task WriteAsync<T>(this HttpResponse response, int status, T body, JsonTypeInfo<T> type) =>
        response.WriteAsync(status, body, type, "application/json");

    public static Task WriteProblemAsync(this HttpResponse response, LimitViolation violation) =>
        response.WriteProblemAsync(ApiError.Of(violation));

    public static Task WriteProblemAsync(this HttpResponse response, ApiError refusal) =>
        response.WriteProblemAsync(refusal.ToProblem());

    public static Task WriteProblemAsync(this HttpResponse response, WireProblem problem)
    {
        // Some requests are rejected before an endpoint of this server has added the headers.
        SecurityHeaders.Add(response.HttpContext);
        if (problem.Status == StatusCodes.Status429TooManyRequests && response.Headers.RetryAfter.Count == 0)
        {
            response.Headers.RetryAfter = "1";
        }

        return response.WriteAsync(
            problem.Status, problem, WireJson.Default.WireProblem, WireProblem.MediaType);
    }

    private static async Task WriteAsync<T>(
        this HttpResponse response, int status, T body, JsonTypeInfo<T> type, string mediaType)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(body, type);
        response.StatusCode = status;
        response.ContentType = mediaType;
        response.ContentLength = bytes.Length;

        // Responses are snapshots, and some contain a secret.
        response.Headers.CacheControl = "no-store";
        await response.BodyWriter.WriteAsync(bytes).ConfigureAwait(false);
    }
}
