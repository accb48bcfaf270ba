namespace LockActors.Client;

/// <summary>The one way to ask an <see cref="ILockClient"/> for a capability. A cast would stop at a decorator.
/// </summary>
internal static class ClientCapabilities
{
    public static T? Find<T>(this ILockClient client)
        where T : class => client as T ?? DefaultMember.Call(
            client, nameof(client.GetService), typeof(T), static (client, type) => client.GetService(type)) as T;
}
