using System.Runtime.CompilerServices;

// Applications built against an earlier release expect these types in this assembly.
[assembly: TypeForwardedTo(typeof(LockActors.Hosting.LockBackgroundService))]
[assembly: TypeForwardedTo(typeof(Microsoft.Extensions.DependencyInjection.LockClientCheckExtensions))]
