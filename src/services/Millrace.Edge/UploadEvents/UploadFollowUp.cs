using System.Text.Json;
using System.Text.Json.Serialization;

namespace Millrace.Edge.UploadEvents;

/// <summary>What happens after an upload is stored. The property names are stored, and are part of tokens.</summary>
/// <param name="Webhook">The endpoint name or URL that receives the event, or null.</param>
/// <param name="Context">The object that the event passes through, or null.</param>
/// <param name="Prepare">The options of the image URLs to cache.</param>
internal sealed record UploadFollowUp(
    string? Webhook, IReadOnlyDictionary<string, JsonElement>? Context, IReadOnlyList<string> Prepare)
{
    public const string WebhookField = "webhook";
    public const string ContextField = "context";

    public const string WebhookText =
        "The name of the webhook endpoint that receives the event original.stored, or a URL under an endpoint's URL.";

    public const string ContextText = "A JSON object of up to 1,024 bytes, which the event passes through.";

    public const string PrepareText = "The options of up to 16 image URLs, such as w:800/f:webp, whose results are "
        + "cached before the event is sent. Requires the convert scope.";

    public static UploadFollowUp None { get; } = new(null, null, []);

    [JsonIgnore] public bool IsEmpty => Webhook is null && Prepare.Count == 0;
}
