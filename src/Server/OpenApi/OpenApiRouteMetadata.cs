using LockActors.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;

namespace LockActors.Server.OpenApi;

/// <summary>Adds OpenAPI metadata to routes. Handlers take only the HttpContext, so the framework cannot infer it from
/// their parameters.</summary>
internal static class OpenApiRouteMetadata
{
    private const string Json = "application/json";

    /// <summary>Puts the route into the lock server's document, and keeps it out of the application's.</summary>
    public static IEndpointConventionBuilder InDocument(this IEndpointConventionBuilder route, Delegate handler) =>
        route.WithGroupName(OpenApiSetup.Name).WithMetadata(new MethodHiddenFromNSwag(handler.Method));

    /// <summary>Describes the operation. Its id is not used as the endpoint name, because the application may have a
    /// route of that name.</summary>
    public static IEndpointConventionBuilder Describe(
        this IEndpointConventionBuilder route, string id, string tag, string summary) =>
        route.WithTags(tag).WithSummary(summary).AddOpenApiOperationTransformer((operation, _, _) =>
        {
            operation.OperationId = id;
            return Task.CompletedTask;
        });

    /// <summary>Declares an optional request body. It lists no media types, so that routing does not filter by them; a
    /// non-JSON body is rejected when it is read.</summary>
    public static IEndpointConventionBuilder Takes<TBody>(this IEndpointConventionBuilder route) =>
        route.WithMetadata(new AcceptsMetadata([], typeof(TBody), isOptional: true));

    public static IEndpointConventionBuilder Takes(
        this IEndpointConventionBuilder route, params IReadOnlyList<QueryParameterDoc> parameters) =>
        route.AddOpenApiOperationTransformer((operation, _, _) =>
        {
            operation.Parameters ??= [];
            foreach (var parameter in parameters)
            {
                operation.Parameters.Add(parameter.ToParameter());
            }

            return Task.CompletedTask;
        });

    public static IEndpointConventionBuilder Answers<TAnswer>(
        this IEndpointConventionBuilder route, int status, string description, string media = Json) =>
        route.WithMetadata(
            new ProducesResponseTypeMetadata(status, typeof(TAnswer), [media]) { Description = description });

    /// <summary>Declares the statuses that are returned as problem details.</summary>
    public static IEndpointConventionBuilder Refuses(
        this IEndpointConventionBuilder route, params IEnumerable<int> statuses)
    {
        foreach (var status in statuses)
        {
            route.WithMetadata(new ProducesResponseTypeMetadata(status, typeof(WireProblem), [WireProblem.MediaType]));
        }

        return route;
    }
}
