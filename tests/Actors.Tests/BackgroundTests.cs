namespace LockActors.Actors.Tests;

public class BackgroundTests
{
    private static readonly AsyncLocal<string?> Request = new();

    [Fact]
    public async Task Detach_RunsOutsideTheRequestThatNeededItFirst()
    {
        Request.Value = "first";

        var seen = await BackgroundWork.Detach(static async () =>
        {
            await Task.Yield();
            return Request.Value;
        });

        Assert.Null(seen);
        Assert.Equal("first", Request.Value);
    }
}
