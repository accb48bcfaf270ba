using LockActors.Client.Http;

namespace LockActors.TestKit;

/// <summary>HTTP clients for tests that are not about timeouts. On a busy machine, a server that has just started may
/// need longer than the default timeout for its first answer.</summary>
public static class PatientHttp
{
    public static HttpLockService Connect(Uri server, string? apiKey = null) =>
        new(server, new HttpLockOptions { ApiKey = apiKey, Timeout = TimeSpan.FromMinutes(1) });
}
