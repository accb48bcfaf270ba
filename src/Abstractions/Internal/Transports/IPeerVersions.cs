namespace LockActors;

/// <summary>Which releases serve the same locks beside this one, while a cluster is upgraded.</summary>
internal interface IPeerVersions
{
    /// <summary>Whether a server of the first release does. It passes request ids on as clients send them.</summary>
    bool HaveFirst { get; }
}
