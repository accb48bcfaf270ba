using System.Runtime.CompilerServices;

// Applications of an earlier release look for these types here.
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.FencedWrite))]
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.FirstWrite))]
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.FirstWriteResult))]
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.OrderedWriteResult))]
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.SharedCache))]
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.TimestampedWrite))]
[assembly: TypeForwardedTo(typeof(LockActors.Redis.Recipes.WriteQueue))]
