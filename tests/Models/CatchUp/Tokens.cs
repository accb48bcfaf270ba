namespace LockActors.Models.CatchUp;

/// <summary>The values of a fencing counter. Each has one origin, so it also stands for the fence record.</summary>
internal static class Tokens
{
    public const byte OfLowerY = 1;
    public const byte OfX = 2;

    /// <summary>The token that an extension adds to X.</summary>
    public const byte AddedToX = 3;

    /// <summary>The bare number that a revoke of X leaves.</summary>
    public const byte AfterRevoke = 4;

    public const byte OfHigherY = 5;
}
