namespace LockActors.Server.Api;

/// <summary>The descriptions in the OpenAPI document that mention earlier releases.</summary>
internal static class ReleasedRouteTexts
{
    public const string Reclaim = "The same as renew, for clients of the first release.";

    public const string LetExpireAnswered = "Noted; or unsupported, while a silo of an earlier release has the lock.";
}
