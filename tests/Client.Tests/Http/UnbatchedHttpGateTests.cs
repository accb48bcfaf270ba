using LockActors.Client.Http;

namespace LockActors.Client.Tests.Http;

/// <summary>The gate of an HTTP client with the application's own handler, which sends each acquire alone.</summary>
public sealed class UnbatchedHttpGateTests : HttpGateTests
{
    protected override HttpLockOptions Options =>
        new() { Timeout = PatientHttp.Timeout, CreateHandler = static () => new SocketsHttpHandler() };
}
