using System.ComponentModel;
using System.Text.Json.Serialization;
using Millrace.Core.Identity;
using Millrace.Management.Responses;

namespace Millrace.Management.Keys;

/// <summary>The request body for creating an API key.</summary>
internal sealed record KeyBody
{
    [Description("Display name, at most 200 characters.")]
    public required string Name { get; init; }

    [Description($"The key's scopes: one or more of {KeyScopeNames.Text}.")]
    public required IReadOnlyList<string> Scopes { get; init; }

    [Description("Expiration time. Omit or set to null for a key that never expires.")]
    public DateTimeOffset? ExpiresAt { get; init; }
}

/// <summary>Parses the scopes in a request.</summary>
internal static class ScopeNames
{
    public static Problem? Parse(IReadOnlyList<string> names, out KeyScopes scopes)
    {
        scopes = KeyScopes.None;
        foreach (var name in names)
        {
            var found = KeyScopeNames.Parse(name);
            if (found == KeyScopes.None)
            {
                return FieldProblem.Invalid(
                    "scopes", "the list contains an unknown scope", $"one or more of {KeyScopeNames.Text}");
            }
            scopes |= found;
        }
        return scopes == KeyScopes.None
            ? FieldProblem.Invalid("scopes", "the list is empty", $"one or more of {KeyScopeNames.Text}")
            : null;
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(KeyBody))]
[JsonSerializable(typeof(NewKeyForm))]
[JsonSerializable(typeof(Page<KeyForm>))]
internal sealed partial class KeyJson : JsonSerializerContext;
