using System.Globalization;
using System.Text;

namespace LockActors;

/// <summary>Texts of others, as people are shown them: what cannot be seen, or moves the cursor of a terminal, is
/// written as <c>\u001B</c>.</summary>
internal static class DisplayText
{
    /// <summary>A text in one line.</summary>
    public static string Line(string? text) => Show(text ?? "", static (_, _, letter) => IsSeen(letter));

    /// <summary>A name, so that it differs from every other one: blanks of another kind than the usual one are written
    /// out too, and usual ones at an end or beside another.</summary>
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
