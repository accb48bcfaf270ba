namespace LockActors.Client;

/// <summary>Specifies whether a lease is renewed automatically or by the application.</summary>
public enum Renewal
{
    /// <summary>The client renews the lease whenever a third of its TTL has elapsed. The default.</summary>
    Auto = 0,

    /// <summary>The application renews the lease by calling <see cref="ILockHandle.RenewAsync"/>.</summary>
    Manual = 1,
}
