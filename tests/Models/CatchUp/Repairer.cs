namespace LockActors.Models.CatchUp;

/// <summary>A process that writes lease X to a voter that has missed or refused it.</summary>
/// <param name="Target">That voter. The other two masters are the sources.</param>
/// <param name="SeenValue">The value that it has read on the target.</param>
/// <param name="SeenCounter">The fencing counter that it has read on the target.</param>
/// <param name="Lease">The lease of the sources, with their shortest time and their highest journal version.</param>
/// <param name="Counter">The highest fencing counter of the sources.</param>
internal readonly record struct Repairer(
    RepairPhase Phase, byte Target, Value SeenValue, byte SeenCounter, Entry Lease, byte Counter);

internal enum RepairPhase : byte { Idle, ReadsFirst, ReadsSecond, Writes }
