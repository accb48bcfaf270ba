namespace LockActors.Server.Security;

/// <summary>Why a known caller is denied access.</summary>
/// <param name="Field">The header or the part of the request that causes the denial.</param>
internal sealed record AccessDenial(string Detail, string Field);
