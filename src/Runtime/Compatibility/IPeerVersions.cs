namespace LockActors;

/// <summary>Reports which releases serve the same locks during a rolling upgrade.</summary>
internal interface IPeerVersions
{
    /// <summary>Whether a server of the first release is running. Such a server forwards clients' request ids
    /// unchanged.</summary>
    bool HaveFirst { get; }
}
