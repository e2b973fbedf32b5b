using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Millrace.Web;

/// <summary>
/// Sends the records of the public API. Constructor parameters are always sent, and other properties only if they are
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

    /// <summary>Writes a response that must not be cached.</summary>
    public static Task SendAsync<T>(
        HttpContext context, T value, int status = StatusCodes.Status200OK, JsonTypeInfo<T>? type = null)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, type ?? Options.GetTypeInfo(typeof(T)));
        var response = context.Response;
        response.StatusCode = status;
        response.ContentType = "application/json";
        response.ContentLength = json.Length;
        response.Headers.CacheControl = "no-store";
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(json, context.RequestAborted).AsTask();
    }

    private static void OmitOptionalNulls(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(each => each.AssociatedParameter is null))
            property.ShouldSerialize = (_, value) => value is not null;
    }
}
