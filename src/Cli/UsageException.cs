namespace LockActors.Cli;

/// <summary>Thrown when the command line or the environment is invalid.</summary>
internal sealed class UsageException(string message) : Exception(message);
