using Microsoft.AspNetCore.Components;
using Millrace.Urls.Inspection;

namespace Millrace.WebConsole.Playground;

/// <summary>Shows the meaning of each part of a pasted image URL. The URL itself is never requested.</summary>
public sealed partial class ExplainPanel
{
    private const string RejectionPrefix = "rejected: ";

    private string _url = "";
    private ExplainedUrl? _explanation;

    /// <summary>Called with the URL's source and query string when the user wants to edit them.</summary>
    [Parameter] public EventCallback<(string? Source, string Transform)> OnLoad { get; set; }

    // The result has its own paragraph, the button offers the raw parameters, and the route matters only to operators.
    private static bool IsListed(UrlPart part) => part.Rejected || part.Part is not ("result" or "as POST" or "route");

    // The verdict already says that the URL is rejected.
    private static string GetMeaning(UrlPart part) => part.Meaning.StartsWith(RejectionPrefix, StringComparison.Ordinal)
        ? part.Meaning[RejectionPrefix.Length..]
        : part.Meaning;

    private async Task ExplainAsync()
    {
        _explanation = null;
        await RunAsync(async () => _explanation = await Session.Management.PostAsync<ExplainedUrl>(
            "v1/account/urls:explain", new { Url = _url.Trim() }, Closing));
    }
}
