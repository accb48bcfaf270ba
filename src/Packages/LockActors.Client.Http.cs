using System.Runtime.CompilerServices;

// Applications built against an earlier release expect these types in this assembly.
[assembly: TypeForwardedTo(typeof(LockActors.Client.Http.HttpLockOptions))]
[assembly: TypeForwardedTo(typeof(LockActors.Client.Http.HttpLockService))]
[assembly: TypeForwardedTo(typeof(Microsoft.Extensions.DependencyInjection.HttpLockClientExtensions))]
