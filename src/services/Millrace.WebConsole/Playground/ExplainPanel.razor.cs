using Microsoft.AspNetCore.Components;
using Millrace.Urls.Inspection;

namespace Millrace.WebConsole.Playground;

/// <summary>Shows the meaning of each part of a pasted image URL. The URL itself is never requested.</summary>
public sealed partial class ExplainPanel
{
    private string _url = "";
    private ExplainedUrl? _explanation;

    /// <summary>Called with the URL's source and query string when the user wants to edit them.</summary>
    [Parameter] public EventCallback<(string? Source, string Transform)> OnLoad { get; set; }

    private async Task ExplainAsync()
    {
        _explanation = null;
        await RunAsync(async () => _explanation = await Session.Management.PostAsync<ExplainedUrl>(
            "v1/account/urls:explain", new { Url = _url.Trim() }, Closing));
    }
}
