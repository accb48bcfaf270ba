namespace LockActors.Redis.Redlock;

/// <summary>The state of a lock, with the master that has reported it.</summary>
internal readonly record struct MasterAnswer(RedisMaster Master, MasterState State);
