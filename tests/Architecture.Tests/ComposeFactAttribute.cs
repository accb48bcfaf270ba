namespace LockActors.Architecture.Tests;

/// <summary>A fact that needs Docker Compose, and is skipped without it.</summary>
internal sealed class ComposeFactAttribute : FactAttribute
{
    public ComposeFactAttribute() =>
        Skip = Compose.Command is null ? "neither docker compose nor docker-compose is installed" : null;
}
