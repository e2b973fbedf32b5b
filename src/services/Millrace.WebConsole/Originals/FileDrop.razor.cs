using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Millrace.WebConsole.Originals;

/// <summary>Accepts files from the file dialog, and files that are dropped anywhere on the page.</summary>
public sealed partial class FileDrop
{
    private ElementReference _zone;
    private DotNetObjectReference<FileDrop>? _self;

    [Parameter, EditorRequired] public string Title { get; set; } = "";

    [Parameter] public string Hint { get; set; } = "";

    [Parameter] public bool IsMultiple { get; set; }

    [Parameter] public bool IsLarge { get; set; }

    /// <summary>Called once for each file. The receiver must release the file's URL.</summary>
    [Parameter] public EventCallback<BrowserFile> OnFile { get; set; }

    [JSInvokable]
    public async Task ReceiveAsync(BrowserFile file)
    {
        try
        {
            await OnFile.InvokeAsync(file);
        }
        catch (OperationCanceledException) when (Closing.IsCancellationRequested)
        {
            // The user has left the page, which is not an error to report to the browser.
        }
    }

    protected override Task OnAfterRenderAsync(bool firstRender) =>
        firstRender ? Images.WatchAsync(_zone, _self = DotNetObjectReference.Create(this)) : Task.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        if (disposing) _self?.Dispose();
        base.Dispose(disposing);
    }
}
