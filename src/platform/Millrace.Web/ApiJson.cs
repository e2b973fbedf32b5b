using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Web;

/// <summary>
/// The JSON format of the public API. Constructor parameters are always sent, and other properties only if they are
/// not null. The OpenAPI document marks them as required and optional accordingly.
/// </summary>
public static class ApiJson
{
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(OmitOptionalNulls),

        // The JSON is never embedded in HTML, so ampersands and quotes do not need Unicode escapes.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static void OmitOptionalNulls(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(each => each.AssociatedParameter is null))
            property.ShouldSerialize = (_, value) => value is not null;
    }
}
