using LockActors.Samples.Embedding;
using Microsoft.Extensions.Diagnostics.HealthChecks;

// An application with its own home page, login, health checks and 404 response, which embeds a lock server at /locks.
// dotnet run --project samples/LockActors.Samples.Embedding -- --urls http://127.0.0.1:8080
var builder = WebApplication.CreateBuilder(args);
builder.Services.AddLocalLockService();
builder.Services.AddLockServer();
builder.Services.AddHealthChecks().AddCheck("mail", static () => HealthCheckResult.Degraded("the mail server is slow"));
builder.Services.AddAuthentication().AddCookie();
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("Staff", static policy => policy.RequireAuthenticatedUser())
    .AddPolicy("Operators", static policy => policy.RequireRole(DemoLogin.Operator));

var app = builder.Build();
app.UseStatusCodePages("text/plain", "The shop answers {0}.");
app.UseAuthentication();
app.UseAuthorization();
app.MapGet("/", static () => "The shop. Its locks are below /locks.");
app.MapHealthChecks("/health");
app.MapDemoLogin();
app.MapGroup("/locks").MapLockServer()
    .RequireLockAuthorization(readPolicy: "Staff", lockPolicy: "Operators", adminPolicy: "Operators");
await app.RunAsync();
