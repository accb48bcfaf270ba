var builder = Host.CreateApplicationBuilder(args);
#if (over == "redis")
builder.Services.AddLockClient().UseRedis(builder.Configuration["Locks:Redis"]!);
#elif (over == "file")
builder.Services.AddLockClient().UseFile(builder.Configuration["Locks:File"]!);
#else
builder.Services.AddLockClient().UseHttp(builder.Configuration["Locks:Server"]!);
#endif
builder.Services.AddHostedService<Company.Worker1.Worker>();
builder.Services.AddLockedJob<Company.Worker1.Job>("Company.Worker1/job", builder.Configuration["Schedule"]!);
builder.Build().Run();
