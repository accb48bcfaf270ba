using System.Net;
using System.Text.Json;
using LockActors.Server.Tests.Security;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Server.Tests;

/// <summary>Clients and key files of earlier releases work with this server.</summary>
public sealed class StoredTests
{
    /// <summary>What differs from one lease to the next.</summary>
    private static readonly string[] Own = ["leaseId", "token", "validMs"];

    [Theory]
    [InlineData("d3c6adf")]
    [InlineData("58d0167")]
    public async Task Bodies_OfAnEarlierClient_GetTheAnswersThatItKnows(string release)
    {
        await using var server = await RunningServer.StartAsync();
        var calls = StoredData.Calls(release, "client.http");
        if (release == "d3c6adf")
        {
            // The second acquire came in by the name of the holder, which decides nothing any more.
            var again = JsonDocument.Parse(calls[1].Body).RootElement.GetProperty("requestId").GetString()!;
            calls = [.. calls.Where(call => !call.Body.Contains(again, StringComparison.Ordinal))];
        }

        var (leaseThen, lease) = (LeaseIn(calls[0].Answer), "");
        foreach (var call in calls)
        {
            using var response = await server.SendAsync(
                new HttpMethod(call.Method), call.Path, call.Body.Replace(leaseThen, lease, StringComparison.Ordinal));

            var answer = await response.Content.ReadAsStringAsync();
            Assert.True(call.Status == (int)response.StatusCode, $"{call}: {response.StatusCode} {answer}");
            using var then = JsonDocument.Parse(call.Answer);
            using var now = JsonDocument.Parse(answer);
            Compare(then.RootElement, now.RootElement, $"{call}: {answer}");
            lease = lease.Length == 0 ? LeaseIn(answer) : lease;
        }
    }

    [Theory]
    [InlineData("d3c6adf")]
    [InlineData("58d0167")]
    public async Task KeyFile_OfAnEarlierRelease_OpensTheServerToItsKeys(string release)
    {
        var lines = StoredData.Read(release, "keys.txt").Split('\n');
        var (locker, admin, file) = (lines[0], lines[2], Path.GetTempFileName());
        await File.WriteAllLinesAsync(file, [lines[1], lines[3]]);
        var sources = new SettingsSources(CommandLine.Read(["--key-file", file])!);
        var errors = SettingsBinder.Bind(sources, out var settings);
        File.Delete(file);
        Assert.Empty(errors);
        await using var server = await RunningServer.StartAsync(settings: settings);

        Assert.Equal(HttpStatusCode.OK, await SendAsync(locker, "POST", "orders/1/acquire"));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(locker, "POST", "a%25b/1/acquire"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(locker, "POST", "stock/1/acquire"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(locker, "DELETE", "orders/1"));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(admin, "DELETE", "orders/1"));
        Assert.Equal(HttpStatusCode.Unauthorized, await SendAsync(admin + "x", "DELETE", "a%25b/1"));

        async Task<HttpStatusCode> SendAsync(string key, string method, string path)
        {
            using var response = await Keys.SendAsync(server, key, method, $"/v1/locks/{path}");
            return response.StatusCode;
        }
    }

    private static string LeaseIn(string answer)
    {
        using var json = JsonDocument.Parse(answer);
        return json.RootElement.GetProperty("leaseId").GetString()!;
    }

    /// <summary>Everything that was there then is there now; more does no harm.</summary>
    private static void Compare(JsonElement then, JsonElement now, string message)
    {
        Assert.True(then.ValueKind == now.ValueKind, message);
        switch (then.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var field in then.EnumerateObject())
                {
                    Assert.True(now.TryGetProperty(field.Name, out var value), $"{field.Name} is missing: {message}");
                    if (!Own.Contains(field.Name))
                    {
                        Compare(field.Value, value, message);
                    }
                }

                break;
            case JsonValueKind.Array:
                Assert.True(then.GetArrayLength() == now.GetArrayLength(), message);
                foreach (var (before, after) in then.EnumerateArray().Zip(now.EnumerateArray()))
                {
                    Compare(before, after, message);
                }

                break;
            default:
                Assert.True(then.GetRawText() == now.GetRawText(), message);
                break;
        }
    }
}
