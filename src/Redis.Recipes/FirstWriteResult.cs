namespace LockActors.Redis.Recipes;

/// <summary>The result of a <see cref="FirstWrite"/>.</summary>
/// <param name="WasFirst">Whether this writer's value won.</param>
/// <param name="Value">The winning value, which every writer should use.</param>
public readonly record struct FirstWriteResult(bool WasFirst, string Value);
