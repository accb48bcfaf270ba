using LockActors.Client;

namespace LockActors.Simulation;

/// <summary>One flow of a client process, which makes one call at a time.</summary>
internal sealed record Worker(Node Process, int Number, LockClient Client)
{
    public string Name { get; } = $"{Process}.{Number}";
}
