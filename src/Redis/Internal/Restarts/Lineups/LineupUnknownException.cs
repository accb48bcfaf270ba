namespace LockActors.Redis;

/// <summary>Too few masters of a quorum answer to show whether one of them has replaced another Redis.</summary>
internal sealed class LineupUnknownException()
    : IOException("a majority of the masters must answer to show that it has not replaced one of them");
