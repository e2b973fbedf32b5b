using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.Jobs;

/// <summary>What a request for a job asks for beside the image itself.</summary>
/// <param name="Transforms">1 to 16, each with its name; their format may be auto.</param>
/// <param name="Source">Where the image is; null: the request's body.</param>
/// <param name="Webhook">Where the end is told; null: nowhere.</param>
/// <param name="Keep">How long source and results are kept; null: the default.</param>
internal sealed record JobRequest(
    IReadOnlyList<(string Name, Transform Transform)> Transforms, string? Source, string? Webhook, TimeSpan? Keep)
{
    /// <summary>Longest webhook, in characters.</summary>
    public const int WebhookLengthMax = 2_048;

    /// <summary>The field, and query parameter, of how long to keep.</summary>
    public const string KeepField = "keepSeconds";

    /// <summary>The field, and query parameter, of the webhook.</summary>
    public const string WebhookField = "webhook";

    private static readonly string[] Parameters =
        [WebhookField, KeepField, .. TransformParameters.All.Select(parameter => parameter.Name)];

    /// <summary>The answer to a field that is not as expected.</summary>
    public static Problem Bad(string field, string found, string allowed) =>
        Problem.Of(ProblemKinds.BadJob, $"{field}: {found}{(found[^1] is '.' or '?' ? "" : ".")}") with
        {
            Parameter = field,
            Allowed = allowed,
            Closes = true,
        };

    /// <summary>Whether a time to keep is allowed; the answer when it is not.</summary>
    public static Problem? Check(TimeSpan? keep, TimeSpan least, TimeSpan most)
    {
        if (keep is null || (keep >= least && keep <= most)) return null;
        var allowed = string.Create(
            CultureInfo.InvariantCulture,
            $"whole seconds from {least.TotalSeconds:0} to {most.TotalSeconds:0}");
        return Bad(KeepField, "it is out of range", allowed);
    }

    /// <summary>Whether a webhook can be one; the answer when it cannot.</summary>
    public static Problem? Check(string? webhook) =>
        webhook is null
        || (webhook.Length is > 0 and <= WebhookLengthMax && webhook.All(letter => letter is > ' ' and <= '~'))
            ? null
            : Bad(WebhookField, "it is no address", "a URL, or an endpoint's name, of printable ASCII without spaces");

    /// <summary>The answer to a query beside a job in JSON, which is all in the body; null: there is none.</summary>
    public static Problem? CheckNoQuery(HttpRequest request) => request.Query.Keys.FirstOrDefault() is { } name
        ? Problem.Of(
            ProblemKinds.BadParameter,
            $"'{UnknownName.Shown(name)}' stands in the query, and a job in JSON is read from the body alone.") with
        {
            Parameter = UnknownName.Shown(name),
            Allowed = $"no parameter; {WebhookField} and {KeepField} are fields of the JSON, beside transform",
            Closes = true,
        }
        : null;

    /// <summary>Takes the job's own parameters out of a query; the rest is the transform.</summary>
    public static Problem? Split(HttpRequest request, out string transform, out string? webhook, out TimeSpan? keep)
    {
        var rest = new List<string>();
        (webhook, keep) = (null, null);
        var problem = request.Query.Keys.Select(CheckName).FirstOrDefault(found => found is not null);
        foreach (var part in (request.QueryString.Value ?? "").TrimStart('?').Split('&'))
        {
            var pair = part.Split('=', 2);
            if (pair[0] == WebhookField)
            {
                if (webhook is not null) problem ??= Bad(WebhookField, "it came twice", "it once");
                webhook = Decoded(pair);
            }
            else if (pair[0] == KeepField)
            {
                if (keep is not null) problem ??= Bad(KeepField, "it came twice", "it once");
                problem ??= ReadKeep(Decoded(pair), out keep);
            }
            else
            {
                rest.Add(part);
            }
        }
        transform = string.Join('&', rest);
        return problem;
    }

    // Before the transform is read, which knows nothing of the job's own.
    private static Problem? CheckName(string name) => Parameters.Contains(name)
        ? null
        : UnknownName.InQuery(name, Parameters) with { Closes = true };

    private static Problem? ReadKeep(string text, out TimeSpan? keep)
    {
        var isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        keep = isNumber ? TimeSpan.FromSeconds(seconds) : null;
        return isNumber ? null : Bad(KeepField, "it is no number", "whole seconds");
    }

    private static string Decoded(string[] pair) =>
        pair.Length == 2 ? Uri.UnescapeDataString(pair[1].Replace('+', ' ')) : "";
}
