using System.Runtime.CompilerServices;

// Applications built against an earlier release expect these types in this assembly.
[assembly: TypeForwardedTo(typeof(LockActors.Client.FencingExtensions))]
[assembly: TypeForwardedTo(typeof(LockActors.Fencing.FenceTable))]
[assembly: TypeForwardedTo(typeof(LockActors.Fencing.SqlDialect))]
