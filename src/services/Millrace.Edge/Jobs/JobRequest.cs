using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Jobs;

/// <summary>The parameters of a job request, excluding the image data.</summary>
/// <param name="Transforms">From 1 to 16 named transforms, whose format may still be <c>auto</c>.</param>
/// <param name="Source">The location of the source image, or null if the image is the request body.</param>
/// <param name="Webhook">The webhook destination, or null for no notification.</param>
/// <param name="Keep">The retention period of the source image and results, or null for the default.</param>
internal sealed record JobRequest(
    IReadOnlyList<RequestedTransform> Transforms, string? Source, string? Webhook, TimeSpan? Keep)
{
    /// <summary>The maximum length of a webhook destination, in characters.</summary>
    public const int WebhookLengthMax = 2_048;

    /// <summary>The name of the JSON field and query parameter for the retention period.</summary>
    public const string KeepField = "keepSeconds";

    /// <summary>The name of the JSON field and query parameter for the webhook.</summary>
    public const string WebhookField = "webhook";

    /// <summary>The name of the JSON field for the location of the watermark image.</summary>
    public const string WatermarkField = NamedSourceReader.WatermarkField;

    private static readonly string[] OwnParameters = [WebhookField, KeepField];

    private static readonly string[] Parameters =
        [.. OwnParameters, PresetParser.Parameter, .. TransformParameters.Accepted.Select(each => each.Name)];

    /// <summary>The stored original that the transforms use as their watermark image, or null for none.</summary>
    public string? WatermarkSource { get; init; }

    /// <summary>Creates the error for an invalid field.</summary>
    public static Problem InvalidField(string field, string found, string allowed) =>
        Problem.Create(ProblemKinds.BadJob, $"{field}: {found}{(found[^1] is '.' or '?' ? "" : ".")}") with
        {
            Parameter = field,
            Allowed = allowed,
            ClosesConnection = true,
        };

    /// <summary>Returns an error if the retention period is outside the allowed range.</summary>
    public static Problem? Check(TimeSpan? keep, TimeSpan least, TimeSpan most)
    {
        if (keep is null || (keep >= least && keep <= most)) return null;
        var allowed = string.Create(
            CultureInfo.InvariantCulture,
            $"a whole number of seconds from {least.TotalSeconds:0} to {most.TotalSeconds:0}");
        return InvalidField(KeepField, "the value is out of range", allowed);
    }

    /// <summary>Returns an error if the webhook destination is malformed.</summary>
    public static Problem? Check(string? webhook) =>
        webhook is null
        || (webhook.Length is > 0 and <= WebhookLengthMax && webhook.All(letter => letter is > ' ' and <= '~'))
            ? null
            : InvalidField(
                WebhookField, "the value is not a valid webhook destination",
                "a URL or endpoint name in printable ASCII without spaces");

    /// <summary>
    /// Returns an error if a JSON job request has query parameters, because all parameters must be in the body.
    /// </summary>
    public static Problem? CheckNoQuery(HttpRequest request) => request.Query.Keys.FirstOrDefault() is { } name
        ? Problem.Create(
            ProblemKinds.BadParameter,
            $"The query parameter '{FieldProblems.Truncate(name)}' is not allowed when the job is submitted as "
                + $"JSON.") with
        {
            Parameter = FieldProblems.Truncate(name),
            Allowed = $"no query parameters; set transform, {WebhookField} and {KeepField} in the JSON body",
            ClosesConnection = true,
        }
        : null;

    /// <summary>Reads the job's own parameters from the query string. The result has no transforms yet.</summary>
    public static Result<JobRequest, Problem> ReadQuery(IQueryCollection query)
    {
        if (query.Keys.Select(CheckName).FirstOrDefault(found => found is not null) is { } unknown) return unknown;
        if (OwnParameters.FirstOrDefault(name => query[name].Count > 1) is { } repeated)
            return InvalidField(repeated, "the parameter is specified more than once", "a single value");
        var request = new JobRequest([], Source: null, query[WebhookField], Keep: null);
        if (query[KeepField] is not [var keep]) return request;
        return int.TryParse(keep, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? request with { Keep = TimeSpan.FromSeconds(seconds) }
            : InvalidField(KeepField, "the value must be an integer", "a whole number of seconds");
    }

    /// <summary>Returns the query string without the job's own parameters.</summary>
    public static string GetTransformQuery(HttpRequest request)
    {
        var parameters = (request.QueryString.Value ?? "").TrimStart('?').Split('&');
        return string.Join('&', parameters.Where(parameter => !OwnParameters.Contains(parameter.Split('=')[0])));
    }

    // Names are checked here because the transform parser does not know the job parameters.
    private static Problem? CheckName(string name) => Parameters.Contains(name)
        ? null
        : ProblemKinds.BadParameter.ForUnknown("query parameter", name, Parameters) with { ClosesConnection = true };
}

/// <summary>One transform of a job request.</summary>
/// <param name="NamesPosition">See <see cref="ParsedTransform.NamesPosition"/>.</param>
internal sealed record RequestedTransform(string Name, Transform Transform, bool NamesPosition);
