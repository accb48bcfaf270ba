using System.Globalization;
using System.Text;

namespace LockActors;

/// <summary>Escapes untrusted text for display. Invisible characters and terminal control characters are written as
/// <c>\u001B</c>.</summary>
internal static class DisplayText
{
    /// <summary>Escapes text so that it fits on one line.</summary>
    public static string Line(string? text) => Show(text ?? "", static (_, _, letter) => IsSeen(letter));

    /// <summary>Escapes a name so that it cannot be mistaken for another. Unusual white space is escaped too, as are
    /// leading, trailing and repeated spaces.</summary>
    public static string Name(string? name) => Show(name ?? "", static (text, at, letter) => letter.Value switch
    {
        ' ' => at > 0 && at < text.Length - 1 && text[at - 1] != ' ',
        '\\' => at == text.Length - 1 || text[at + 1] != 'u',
        _ => IsSeen(letter),
    });

    private static bool IsSeen(Rune letter) => letter.Value is >= ' ' and <= '~'
        || !(Rune.IsControl(letter) || Rune.IsWhiteSpace(letter) || TextValidation.IsInvisible(letter));

    private static string Show(string text, Func<string, int, Rune, bool> isSeen)
    {
        StringBuilder? shown = null;
        for (var at = 0; at < text.Length;)
        {
            var isLetter = Rune.TryGetRuneAt(text, at, out var letter);
            var length = isLetter ? letter.Utf16SequenceLength : 1;
            if (isLetter && isSeen(text, at, letter))
            {
                shown?.Append(text, at, length);
            }
            else
            {
                shown ??= new StringBuilder(text, 0, at, text.Length + 16);
                foreach (var unit in text.AsSpan(at, length))
                {
                    shown.Append(CultureInfo.InvariantCulture, $"\\u{(int)unit:X4}");
                }
            }

            at += length;
        }

        return shown?.ToString() ?? text;
    }
}
