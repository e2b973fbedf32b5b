using Microsoft.AspNetCore.Components.Routing;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Originals;

/// <summary>Shows a tenant's originals, and uploads files one after another.</summary>
public sealed partial class OriginalsPage
{
    private const string DirectoryHint = "To upload into a directory, filter by its path first.";

    // The uploads that are waiting, running or have failed.
    private readonly List<Upload> _uploads = [];
    private OriginalGrid _grid = null!;
    private Task _lastUpload = Task.CompletedTask;
    private string _directory = "";

    private bool IsUploading => !_lastUpload.IsCompleted;

    private IEnumerable<Upload> Unfinished => _uploads.Where(upload => upload.Error is null);

    private async Task ConfirmLeavingAsync(LocationChangingContext navigation)
    {
        if (IsUploading && !await ConfirmAsync("Leave this page?", "The unfinished uploads will stop.", "Leave"))
            navigation.PreventNavigation();
    }

    private void Open(string path) => Navigation.NavigateTo("playground?original=" + Uri.EscapeDataString(path));

    private void SetDirectory(string prefix) => _directory = prefix[..(prefix.LastIndexOf('/') + 1)];

    private async Task EnqueueAsync(BrowserFile file)
    {
        if (!IsUploading) _uploads.Clear();
        var upload = new Upload(_directory + file.Name, StateHasChanged);
        _uploads.Add(upload);
        var task = _lastUpload = UploadAfterAsync(_lastUpload, file, upload);
        await task;
        if (task == _lastUpload) await _grid.ReloadAsync();
    }

    private async Task UploadAfterAsync(Task previous, BrowserFile file, Upload upload)
    {
        try
        {
            await previous.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            var exists = await OriginalPaths.ExistsAsync(Session.Edge, upload.Path, Closing);
            var warning = $"Every URL of {upload.Path} will return the new image. The old image is deleted.";
            if (!exists || await ConfirmAsync("Replace this original?", warning, "Replace"))
                upload.Error = await Images.UploadAsync(file.Url, upload, mayReplace: exists);
        }
        catch (ApiException error)
        {
            upload.Error = error.Message;
        }
        finally
        {
            if (upload.Error is null) _uploads.Remove(upload);
            await Images.ReleaseAsync([file.Url]);
        }
    }
}
