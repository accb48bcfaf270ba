namespace Shop;

/// <summary>The tenant of a call. A key such as <c>t1/seats/7</c> belongs to the tenant that it starts with.</summary>
public static class Tenant
{
    public const string Shared = "shared";

    public static string? Current
    {
        get => RequestContext.Get("tenant") as string;
        set => RequestContext.Set("tenant", value!);
    }

    public static string Of(int number) => $"t{number % 5}";

    public static string OwnerOf(string key) => key.Split('/')[0];
}
