namespace LockActors.Models;

/// <summary>A state of a specification. It is compared by value, and every history begins with its default.</summary>
internal interface IState
{
    /// <summary>The promise that this state breaks, or null.</summary>
    string? Broken { get; }
}
