using System.Runtime.InteropServices;
using System.Text.Json;

namespace LockActors.Bench.Processes;

/// <summary>The child's side of the conversation: a line of JSON is asked on standard input and answered on standard
/// output. It ends with the input, so no child outlives the program that started it.</summary>
internal static class Serving
{
    /// <param name="hello">What the child says first, when it is ready.</param>
    /// <param name="answer">What it answers to an order.</param>
    public static async Task RunAsync<TOrder>(object hello, Func<TOrder, Task<object>> answer)
    {
        // Ctrl-C reaches every process of the terminal; the parent ends the children in order.
        using var ignored = PosixSignalRegistration.Create(PosixSignal.SIGINT, static signal => signal.Cancel = true);
        Say(hello);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            Say(await answer(JsonSerializer.Deserialize<TOrder>(line)!));
        }
    }

    private static void Say(object what) => Console.WriteLine(JsonSerializer.Serialize(what, what.GetType()));
}
