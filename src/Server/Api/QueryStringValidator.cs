using System.Globalization;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

/// <summary>Rejects a query string that contradicts the request body. The server reads <c>mode</c> and <c>ttlMs</c>
/// from the body only. A caller whose query names another value would get a lease that it does not expect. Other
/// parameters are ignored, because a proxy may have added them.</summary>
internal static class QueryStringValidator
{
    /// <summary>The first parameter that disagrees with the body or its defaults; null if there is none.</summary>
    public static LimitViolation? Find(HttpRequest request, object body) => !request.QueryString.HasValue
        ? null
        : body switch
        {
            AcquireBody acquire => OfMode(request.Query, acquire.Mode) ?? OfTtl(request.Query, acquire.TtlMs),
            RenewBody renew => OfTtl(request.Query, renew.TtlMs),
            ResumeBody resume => OfTtl(request.Query, resume.TtlMs),
            ReclaimBody reclaim => OfTtl(request.Query, reclaim.TtlMs),
            _ => null,
        };

    private static LimitViolation? OfMode(IQueryCollection query, string? inBody)
    {
        var mode = inBody ?? WireEnumNames.Of(LockMode.Exclusive);
        return Check(query, "mode", text => mode.Equals(text, StringComparison.OrdinalIgnoreCase));
    }

    private static LimitViolation? OfTtl(IQueryCollection query, long? inBody)
    {
        var ttl = inBody ?? WireDurations.Ceiling(LockRequest.DefaultTtl);
        return Check(query, "ttlMs", text => long.TryParse(text, CultureInfo.InvariantCulture, out var n) && n == ttl);
    }

    private static LimitViolation? Check(IQueryCollection query, string name, Func<string?, bool> agrees) =>
        query[name].All(agrees)
            ? null
            : new(name, $"{name} is a field of the JSON body, and the query names another value.");
}
