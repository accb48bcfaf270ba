using LockActors.Silo.Hosting;

// The composition root: Orleans, the lock grains, and the HTTP server on top of them.
return await ServerHost.RunAsync(args).ConfigureAwait(false);
