using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Preparation;
using Millrace.Outbound;

namespace Millrace.Edge.UploadEvents;

/// <summary>Checks the webhook, the context and the sizes of an upload, before any file is accepted.</summary>
internal sealed class FollowUpReader(WebhookDestinations destinations, PreparedUrls urls)
{
    private const int ContextBytesMax = 1_024;
    private const string ContextAllowed = "a JSON object of up to 1,024 bytes and 16 levels";
    private const string WebhookAllowed = "the name of a webhook endpoint, or a URL under an endpoint's URL";

    private static readonly JsonSerializerOptions ContextJson = new(ApiJson.Options) { MaxDepth = 16 };

    /// <summary>Reads the query of a direct upload. The result can request nothing.</summary>
    public Result<UploadFollowUp, Problem> Read(HttpContext context, string path)
    {
        var query = context.Request.Query;
        var prepare = ((string?)query[PreparedUrls.Field])?.Split(',') ?? [];
        var followUp = new UploadFollowUp(query[UploadFollowUp.WebhookField], null, prepare);
        try
        {
            if ((string?)query[UploadFollowUp.ContextField] is { } text)
                followUp = followUp with { Context = ParseContext(text) };
        }
        catch (JsonException)
        {
            return RejectContext("the value is not a JSON object");
        }
        return Check(context, path, followUp) is { } problem ? problem : followUp;
    }

    /// <summary>Returns an error if the caller could not be notified, or the sizes could not be prepared.</summary>
    public Problem? Check(HttpContext context, string path, UploadFollowUp followUp)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var problem = CheckWebhook(caller.Tenant, followUp.Webhook) ?? CheckContext(followUp);
        if (problem is not null || followUp.Prepare.Count == 0) return problem;
        return CallerGate.Check(context, KeyScopes.Convert) ?? urls.Check(caller, path, followUp.Prepare);
    }

    private static Dictionary<string, JsonElement>? ParseContext(string text) =>
        JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(text);

    private Problem? CheckWebhook(string tenant, string? webhook)
    {
        if (webhook is null || destinations.Find(tenant, webhook).Refusal is not [_, ..] reason) return null;
        return ProblemKinds.BadParameter.ForInvalid(UploadFollowUp.WebhookField, reason.TrimEnd('.'), WebhookAllowed);
    }

    private static Problem? CheckContext(UploadFollowUp followUp)
    {
        if (followUp.Context is null) return null;
        if (followUp.Webhook is null) return RejectContext("only an event has a context, so add a webhook");
        try
        {
            var bytes = JsonSerializer.SerializeToUtf8Bytes(followUp.Context, ContextJson).Length;
            return bytes > ContextBytesMax ? RejectContext($"the object has {bytes} bytes") : null;
        }
        catch (JsonException)
        {
            return RejectContext("the object is nested too deeply, or has text that is not valid Unicode");
        }
    }

    private static Problem RejectContext(string reason) =>
        ProblemKinds.BadParameter.ForInvalid(UploadFollowUp.ContextField, reason, ContextAllowed);
}
