using System.Net;
using Company.Silo1;
using LockActors;
using Orleans.Configuration;
using Orleans.Dashboard;
using StackExchange.Redis;

// Start Redis, then `dotnet run`, then `curl -X POST http://127.0.0.1:5080/orders/42`. For a second silo:
// dotnet run -- --Urls http://127.0.0.1:5081 --Orleans:Endpoints:SiloPort 11112 --Orleans:Endpoints:GatewayPort 30001
var builder = WebApplication.CreateBuilder(args);
var redis = builder.Configuration.GetConnectionString("Redis")
    ?? throw new InvalidOperationException("Set ConnectionStrings:Redis to the address of Redis.");

builder.UseOrleans(silo =>
{
    silo.UseRedisClustering(options => options.ConfigurationOptions = ConfigurationOptions.Parse(redis));
    silo.Configure<ClusterMembershipOptions>(builder.Configuration.GetSection("Membership"));
    silo.AddLockGrains(builder.Configuration.GetSection("Leases"));
    silo.AddDashboard();
});

// The lock dashboard and the HTTP API. They serve only this machine until you set LockServerOptions.Keys, or name your
// own authorization policies with MapLockServer().RequireLockAuthorization().
builder.Services.AddLockClient().UseOrleans();
builder.Services.AddLockServer();

var app = builder.Build();
app.UseAuthentication();
app.UseAuthorization();
app.MapGet("/", () => Results.Redirect("/locks/"));
app.MapGroup("/locks").MapLockServer();

// The Orleans Dashboard has no login. Replace this filter with RequireAuthorization before you add a reverse proxy.
app.MapOrleansDashboard("/locks/orleans").AddEndpointFilter(async (context, next) =>
    context.HttpContext.Connection.RemoteIpAddress is { } caller && IPAddress.IsLoopback(caller)
        ? await next(context)
        : Results.StatusCode(StatusCodes.Status403Forbidden));

app.MapPost("/orders/{id}", async (string id, IGrainFactory grains) =>
{
    try
    {
        var fencingToken = await grains.GetGrain<IOrderGrain>(id).PlaceAsync(item: "widget");
        return Results.Ok(new { Order = id, FencingToken = fencingToken.Value });
    }
    catch (LockTimeoutException error)
    {
        return Results.Problem(error.Message, statusCode: StatusCodes.Status409Conflict);
    }
});

app.Run();
