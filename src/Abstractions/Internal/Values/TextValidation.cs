using System.Globalization;
using System.Text;

namespace LockActors;

/// <summary>Validates keys and names: limited length, well-formed Unicode, and no invisible characters. Those could
/// make one name look like another, or reverse the direction of adjacent text.</summary>
internal static class TextValidation
{
    public static string? Explain(string field, string? value, int maxLength)
    {
        if (string.IsNullOrEmpty(value))
        {
            return $"{field} must not be empty; it takes 1 to {maxLength} characters.";
        }

        if (value.Length > maxLength)
        {
            return $"{field} has {value.Length} characters; the limit is {maxLength}.";
        }

        var isBlank = true;
        for (var i = 0; i < value.Length; i++)
        {
            if (char.IsAscii(value[i]) && !char.IsControl(value[i]))
            {
                isBlank &= value[i] == ' ';
                continue;
            }

            if (!Rune.TryGetRuneAt(value, i, out var letter))
            {
                return $"{field} must be well-formed Unicode; there is a lone surrogate at position {i}.";
            }

            if (Rune.IsControl(letter))
            {
                return $"{field} must not contain control characters; there is one at position {i}.";
            }

            if (IsInvisible(letter))
            {
                return $"{field} must not contain invisible characters; U+{letter.Value:X4} is one, at position {i}.";
            }

            isBlank &= Rune.IsWhiteSpace(letter);
            i += letter.Utf16SequenceLength - 1;
        }

        return isBlank ? $"{field} must not be only white space." : null;
    }

    /// <summary>Returns a prefix of a string, without the characters that names may not contain.</summary>
    /// <param name="maxLength">The maximum length of the result, in UTF-16 code units.</param>
    public static string Readable(string text, int maxLength)
    {
        var readable = new StringBuilder(maxLength);
        foreach (var letter in text.EnumerateRunes())
        {
            if (readable.Length + letter.Utf16SequenceLength > maxLength)
            {
                break;
            }

            if (!Rune.IsControl(letter) && !IsInvisible(letter))
            {
                readable.Append(letter);
            }
        }

        return readable.ToString();
    }

    /// <summary>Whether a character is a format character (directional mark, joiner, byte order mark, tag), a line or
    /// paragraph separator, a private-use or unassigned code point, a variation selector, or a blank filler. Source:
    /// the categories Cf, Zl, Zp, Co and Cn of the Unicode Character Database, and its
    /// Default_Ignorable_Code_Points.</summary>
    internal static bool IsInvisible(Rune letter) =>
        Rune.GetUnicodeCategory(letter) is UnicodeCategory.Format
            or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
            or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned
        || letter.Value is 0x034F or 0x115F or 0x1160 or 0x17B4 or 0x17B5 or (>= 0x180B and <= 0x180F) or 0x2800
            or 0x3164 or (>= 0xFE00 and <= 0xFE0F) or 0xFFA0 or (>= 0xE0100 and <= 0xE01EF);
}
