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
    private const string Allowed = $"one or more of {KeyScopeNames.Text}";

    public static Result<KeyScopes, Problem> Parse(IReadOnlyList<string> names)
    {
        if (names.Count == 0) return FieldProblem.Invalid("scopes", "the list is empty", Allowed);
        var scopes = names.Select(name => KeyScopeNames.Parse(name)).ToList();
        if (scopes.Contains(KeyScopes.None))
            return FieldProblem.Invalid("scopes", "the list contains an unknown scope", Allowed);
        return scopes.Aggregate((all, scope) => all | scope);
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
