using System.IO.Pipelines;
using System.Text;
using LockActors.Server.Api;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Tests;

/// <summary>Bodies as other programs write them, and many large ones.</summary>
public sealed class BodyTests
{
    [Fact]
    public async Task Body_ThatIsUnusual_IsTakenOrRefusedWithItsCause()
    {
        const string Json = "application/json";
        var deadlock = $$"""{"requestId":"{{Guid.NewGuid()}}","askedAt":"2030-01-31T12:00:00Z","held":[]""";
        (string Path, string Body, string Type, string Answer)[] cases =
        [
            ("locks/a/acquire", "\uFEFF{}", Json, "without a byte order mark"),
            ("locks/b/acquire", "{}", $"{Json}; charset=\"utf-8\"", "granted"),
            ("locks/c/acquire?trace=1", "{}", Json, "granted"),
            ("locks/d/acquire?mode=shared", "{}", Json, "mode is a field of the JSON body"),
            ("locks/d/renew?ttlMs=1", "{}", Json, "ttlMs is a field of the JSON body"),
            ("locks/d/deadlock", deadlock + ",\"rememberMs\":-1}", Json, "rememberMs is -1"),
            ("batch", """{"calls":[{"acquire":{"ttlMs":1,"ttlMs":2}}]}""", Json, @"\[0].acquire.ttlMs appears"),
            ("batch", """{"calls":[[[[[[[[[]]]]]]]]]}""", Json, "the limit is 8 levels"),
            ("batch", $"{{\"calls\":[{string.Join(',', Enumerable.Repeat("{}", 50_000))}]}}", Json, "too many items"),
            ("batch", $"{{\"{new string('x', 1 << 20)}\":1}}", Json, "^.{0,200} is not a field.{0,200}$"),
        ];
        await using var server = await RunningServer.StartAsync();

        await Assert.AllAsync(Enumerable.Range(0, cases.Length), async at =>
        {
            var (path, body, type, answer) = cases[at];
            using var response = await server.SendAsync(HttpMethod.Post, $"/v1/{path}", body, type);
            Assert.Matches(answer, await response.Content.ReadAsStringAsync());
        });
    }

    [Theory]
    [InlineData("acquire?ttlMs=5000", """{"ttlMs":5000}""", "granted")]
    [InlineData("acquire?ttlMs=30000&mode=exclusive", "{}", "granted")]
    [InlineData("acquire?mode=shared&waitMs=0", """{"mode":"shared","waitMs":0}""", "granted")]
    [InlineData("renew?ttlMs=5000", """{"leaseId":"LEASE","ttlMs":5000}""", "lost")]
    [InlineData("reclaim?ttlMs=5000", """{"leaseId":"LEASE","ttlMs":5000}""", "lost")]
    [InlineData("acquire?ttlMs=5001", """{"ttlMs":5000}""", "ttlMs is a field of the JSON body")]
    [InlineData("acquire?ttlMs=5000&ttlMs=1", """{"ttlMs":5000}""", "ttlMs is a field of the JSON body")]
    [InlineData("acquire?ttlMs=5000&mode=shared", """{"ttlMs":5000}""", "mode is a field of the JSON body")]
    [InlineData("reclaim?ttlMs=1", """{"leaseId":"LEASE","ttlMs":5000}""", "ttlMs is a field of the JSON body")]
    public async Task Query_ThatNamesABodyField_IsRefusedOnlyIfItDisagrees(string call, string body, string answer)
    {
        await using var server = await RunningServer.StartAsync();
        body = body.Replace("LEASE", LeaseId.New().Reveal(), StringComparison.Ordinal);

        using var response = await server.SendAsync(HttpMethod.Post, $"/v1/locks/a/{call}", body, "application/json");

        Assert.Contains(answer, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1F8B0800", "must not be compressed")]
    [InlineData("FFFE7B007D00", "in UTF-8")]
    public async Task Body_ThatIsNoUtf8Text_IsRefusedWithItsCause(string bytes, string cause)
    {
        await using var server = await RunningServer.StartAsync();
        using var body = new ByteArrayContent(Convert.FromHexString(bytes));
        body.Headers.ContentType = new("application/json");

        using var response = await server.Http.PostAsync("/v1/batch", body);

        Assert.Matches(cause, await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Bodies_AboveTheLimitOfAll_AreRefusedUntilOthersHaveCome()
    {
        var bodies = new BodyReader();
        var open = Enumerable.Range(0, BodyReader.MaxBytesUnderWay / BodyReader.MaxBytesOfMany)
            .Select(_ => Begin(BodyReader.MaxBytesOfMany)).ToList();

        Assert.Equal(503, (await Begin(BodyReader.MaxBytes + 1)())?.Status);
        Assert.Null(await Begin(BodyReader.MaxBytes)());
        await Assert.AllAsync(open, static async end => Assert.Null(await end()));
        Assert.Null(await Begin(BodyReader.MaxBytesOfMany)());

        Func<Task<Requests.ApiError?>> Begin(int length)
        {
            var pipe = new Pipe(new(pauseWriterThreshold: 0));
            Assert.True(pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes("{}".PadRight(length))).AsTask().IsCompleted);
            var request = new DefaultHttpContext().Request;
            (request.Body, request.ContentType) = (pipe.Reader.AsStream(), "application/json");
            var reading = bodies.ReadAsync(request, WireJson.Default.BatchBody, BodyReader.MaxBytesOfMany).AsTask();
            return async () =>
            {
                await pipe.Writer.CompleteAsync();
                return (await reading).ApiError;
            };
        }
    }
}
