using System.Text;
using Microsoft.AspNetCore.Http;
using Millrace.Primitives;

namespace Millrace.Web.Operations;

/// <summary>
/// The <c>Idempotency-Key</c> header, whose value is a quoted structured field string (RFC 9651). Most clients omit
/// the quotes, so a bare value is accepted as the same key.
/// </summary>
/// <param name="Text">The unquoted and unescaped key, or null if the header is absent.</param>
public sealed record IdempotencyKey(string? Text)
{
    public const string Name = "Idempotency-Key";

    private const int LengthMax = 255;

    public static ProblemKind Invalid { get; } = new(400, "bad-idempotency-key",
        "The idempotency key is invalid",
        "Send 1 to 255 printable ASCII characters, for example Idempotency-Key: 8f14e45f.");

    public static ProblemKind Mismatch { get; } = new(422, "idempotency-mismatch",
        "The idempotency key was already used for a different request", "Use a new key for every new request.");

    public static Result<IdempotencyKey, Problem> Read(HttpRequest request)
    {
        if (!request.Headers.TryGetValue(Name, out var values)) return new IdempotencyKey(Text: null);
        if (values is [{ } value] && Unquote(value) is { } key) return new IdempotencyKey(key);
        return Problem.Create(Invalid) with { ClosesConnection = true };
    }

    /// <summary>Removes the quotes and escapes from a string. Returns null if the string is invalid.</summary>
    public static string? Unquote(string text)
    {
        var quoted = text.Trim(' ');
        if (!quoted.StartsWith('"')) return IsBareKey(quoted) ? quoted : null;
        return quoted.Length >= 3 && quoted[^1] == '"' ? Unescape(quoted) : null;
    }

    private static bool IsBareKey(string text) =>
        text.Length is > 0 and <= LengthMax && text.All(letter => letter is >= ' ' and <= '~' and not '"');

    private static string? Unescape(string quoted)
    {
        var key = new StringBuilder();
        for (var i = 1; i < quoted.Length - 1; i++)
        {
            var letter = quoted[i];
            if (letter is < ' ' or > '~' or '"') return null;
            if (letter == '\\')
            {
                if (++i >= quoted.Length - 1 || quoted[i] is not ('"' or '\\')) return null;
                letter = quoted[i];
            }
            key.Append(letter);
        }
        return key.Length is > 0 and <= LengthMax ? key.ToString() : null;
    }
}
