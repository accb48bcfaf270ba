namespace LockActors.TestKit;

/// <summary>The folders of the checkout, and of servers that tests start.</summary>
public static class Folders
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The root of the checkout that has built these tests.</summary>
    public static string Checkout
    {
        get
        {
            var folder = new DirectoryInfo(AppContext.BaseDirectory);
            while (!File.Exists(Path.Combine(folder.FullName, "LockActors.sln")))
            {
                folder = folder.Parent!;
            }

            return folder.FullName;
        }
    }

    /// <summary>Deletes a folder, if it is there, with all that is in it. Children of a server that was killed may
    /// write their last lines meanwhile, so it may take more than one try.</summary>
    public static Task DeleteAsync(string folder) =>
        Poll.UntilAsync(() => TryDelete(folder), $"the end of {folder}", Patience);

    /// <summary>One try, for a process that is ending.</summary>
    public static bool TryDelete(string folder)
    {
        try
        {
            if (Directory.Exists(folder))
            {
                Directory.Delete(folder, recursive: true);
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
