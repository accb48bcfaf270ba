namespace LockActors.Models.CatchUp;

/// <summary>The value of the lock key on one master.</summary>
internal enum Value : byte { None, X, RenamedX, Y, Placeholder, Foreign }
