using LockActors.Silo.Hosting;

// The lock server, in which Orleans also hosts the grains of this assembly.
return await ServerHost.RunAsync(args);
