using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Servers that tests kill have children, which end a moment later.</summary>
public sealed class FoldersTests
{
    [Fact]
    public async Task Delete_WhileAChildStillWrites_GoesOnUntilItIsDone()
    {
        var folder = Directory.CreateTempSubdirectory("lockactors-folders-").FullName;
        var begun = new TaskCompletionSource();
        var child = Task.Run(() =>
        {
            try
            {
                for (var line = 0; line < 3000; line++)
                {
                    File.WriteAllText(Path.Combine(folder, $"{line}"), "");
                    if (line == 1000)
                    {
                        begun.SetResult();
                    }
                }
            }
            catch (DirectoryNotFoundException)
            {
                // Nothing is left to write to.
            }
        });
        await begun.Task;

        await Folders.DeleteAsync(folder);

        await child;
        Assert.False(Directory.Exists(folder));
    }
}
