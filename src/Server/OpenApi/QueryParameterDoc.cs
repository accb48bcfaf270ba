using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace LockActors.Server.OpenApi;

/// <summary>The OpenAPI description of a query parameter.</summary>
internal sealed record QueryParameterDoc(string Name, string Description, JsonSchemaType Type = JsonSchemaType.String)
{
    /// <summary>The minimum and maximum of an integer parameter; null for other types.</summary>
    public (long Least, long Greatest)? Range { get; init; }

    public JsonNode? Default { get; init; }

    /// <summary>The allowed values, if they are enumerated.</summary>
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>Describes an integer parameter.</summary>
    public static QueryParameterDoc Number(
        string name, string description, long least, long greatest, int? usual = null) =>
        new(name, description, JsonSchemaType.Integer) { Range = (least, greatest), Default = usual };

    public OpenApiParameter ToParameter() => new()
    {
        Name = Name,
        In = ParameterLocation.Query,
        Description = Description,
        Schema = ToSchema(),
    };

    private OpenApiSchema ToSchema() => new()
    {
        Type = Type,
        Format = Range?.Greatest switch
        {
            null => null,
            > int.MaxValue => "int64",
            _ => "int32",
        },
        Minimum = Range?.Least.ToString(CultureInfo.InvariantCulture),
        Maximum = Range?.Greatest.ToString(CultureInfo.InvariantCulture),
        Default = Default,
        Enum = Values.Count == 0 ? null : [.. Values.Select(static value => (JsonNode)value)],
    };
}
