namespace LockActors.Wire;

/// <summary>The permission level of an API key. Each role includes the permissions of the roles before it.</summary>
public enum ApiRole
{
    /// <summary>May view locks.</summary>
    Read = 0,

    /// <summary>May acquire, renew and release locks.</summary>
    Lock = 1,

    /// <summary>May revoke other clients' leases.</summary>
    Admin = 2,
}
