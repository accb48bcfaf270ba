using System.Buffers;

namespace LockActors.Monitoring;

/// <summary>Recognizes the parts of a key that look like ids: numbers, hashes, random text such as base58, and e-mail
/// addresses.</summary>
internal static class IdRecognizer
{
    private const int DigitsOfALongNumber = 4;
    private const int ShortestHash = 8;
    private const int LeastDisorder = 6;

    /// <summary>A shorter word may be a name with acronyms, such as <c>EC2ToS3</c>.</summary>
    private const int ShortestRandomWord = 16;

    /// <summary>The most disorder of a word that has one number, such as <c>run12b</c>.</summary>
    private const int DisorderOfANumber = 4;

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");
    private static readonly SearchValues<char> Vowels = SearchValues.Create("aeiouyAEIOUY");

    /// <summary>Whether text has no digit and no other sign of an id.</summary>
    public static bool IsAbsent(ReadOnlySpan<char> text) => Count(text) is (0, var capitals, var marks)
        && !(marks > 0 && HasAddress(text)) && (capitals < LeastDisorder || IndexOfGeneratedId(text, int.MaxValue) < 0);

    /// <summary>Whether a segment after the first is an id. A version such as <c>v2</c> is none.</summary>
    public static bool IsInLater(ReadOnlySpan<char> segment) => !IsAbsent(segment) && segment is not [_, 'v', _];

    /// <summary>Returns where the id begins in a key's first segment, or -1. That segment often names a tenant or an
    /// application, so a short number counts only if it is the whole key.</summary>
    public static int StartInFirst(ReadOnlySpan<char> segment, bool isWholeKey)
    {
        var (digits, capitals, marks) = Count(segment);
        if (marks > 0 && HasAddress(segment))
        {
            return segment[0] is '/' or ':' ? 1 : 0;
        }

        if (digits < (isWholeKey ? 1 : DigitsOfALongNumber))
        {
            return (digits > 0 || capitals >= LeastDisorder)
                && IndexOfGeneratedId(segment, int.MaxValue) is >= 0 and var word
                ? Math.Min(word, BeforeId(segment).Length)
                : -1;
        }

        // Without capitals, only the word of the first digit can begin an id before that digit.
        var number = BeforeId(segment).Length;
        return number > 0 && (capitals > 0 || char.IsAsciiLetter(segment[number - 1]))
            && IndexOfGeneratedId(segment, DisorderOfANumber) is >= 0 and var random
                ? Math.Min(random, number)
                : number;
    }

    /// <summary>Returns the text before the first number or hexadecimal id.</summary>
    public static ReadOnlySpan<char> BeforeId(ReadOnlySpan<char> text)
    {
        var digit = text.IndexOfAnyInRange('0', '9');
        if (digit < 0)
        {
            return text;
        }

        var hex = text[..digit].LastIndexOfAnyExcept(HexDigits) + 1;
        var isHash = (hex == 0 || !char.IsLetter(text[hex - 1])) && text.Length - hex >= ShortestHash
            && !text.Slice(hex, ShortestHash).ContainsAnyExcept(HexDigits);
        return text[..(isHash ? hex : digit)];
    }

    /// <summary>Whether text has an e-mail address, also a percent-encoded one. The occurrence of a job, such as
    /// <c>invoices@2026-12-30</c>, is none.</summary>
    private static bool HasAddress(ReadOnlySpan<char> text)
    {
        var host = text.IndexOf('@') is > 0 and var at ? text[(at + 1)..]
            : text.IndexOf("%40") is > 0 and var encoded ? text[(encoded + 3)..]
            : [];
        return (host is [var first, ..] && char.IsLetter(first))
            || (host.LastIndexOf('.') is > 0 and var dot && host[dot..] is [_, var next, ..] && char.IsLetter(next));
    }

    /// <summary>Returns the start of the first word that looks random, or -1. Such a word changes between digits,
    /// capitals and small letters much more often than a name in camel case does.</summary>
    /// <param name="text">The text.</param>
    /// <param name="tolerated">The disorder above which a word counts, however long it is.</param>
    private static int IndexOfGeneratedId(ReadOnlySpan<char> text, int tolerated)
    {
        for (int start = 0, end; start < text.Length; start = end + 1)
        {
            var (disorder, capitalPairs, hasSmall) = (0, 0, false);
            for (end = start; end < text.Length && char.IsAsciiLetterOrDigit(text[end]); end++)
            {
                var (last, next) = (text[Math.Max(start, end - 1)], text[end]);
                hasSmall |= char.IsAsciiLetterLower(next);
                if (char.IsAsciiDigit(last) != char.IsAsciiDigit(next))
                {
                    disorder += 2;
                }
                else if (end > start && char.IsAsciiLetterUpper(next))
                {
                    disorder += char.IsAsciiLetterLower(last) ? 1 : 0;
                    capitalPairs += char.IsAsciiLetterUpper(last) ? 1 : 0;
                }
            }

            disorder += hasSmall ? capitalPairs : 0;
            var word = text[start..end];
            if (disorder > tolerated
                || (word.Length >= ShortestRandomWord && disorder * 3 >= word.Length && !IsPronounceable(word)))
            {
                return start;
            }
        }

        return -1;
    }

    /// <summary>Whether a word consists of acronyms and of parts with a vowel, as <c>ExportPDFToAWS</c> does.</summary>
    private static bool IsPronounceable(ReadOnlySpan<char> word)
    {
        for (int start = 0, end; start < word.Length; start = end)
        {
            var small = word[(start + 1)..].IndexOfAnyExceptInRange('a', 'z');
            end = small < 0 ? word.Length : start + 1 + small;
            if (char.IsAsciiDigit(word[start]) || (end - start > 1 && !word[start..end].ContainsAny(Vowels)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Counts the characters that may belong to an id. This one pass decides most segments.</summary>
    private static (int Digits, int Capitals, int Marks) Count(ReadOnlySpan<char> text)
    {
        var (digits, capitals, marks) = (0, 0, 0);
        foreach (var each in text)
        {
            // Branches would be mispredicted in a random id.
            digits += char.IsAsciiDigit(each) ? 1 : 0;
            capitals += char.IsAsciiLetterUpper(each) ? 1 : 0;
            marks += (each == '@' ? 1 : 0) + (each == '%' ? 1 : 0);
        }

        return (digits, capitals, marks);
    }
}
