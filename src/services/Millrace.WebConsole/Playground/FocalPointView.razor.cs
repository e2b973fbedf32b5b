using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;

namespace Millrace.WebConsole.Playground;

/// <summary>Shows an original with its focal point, and edits that point. The browser crops the samples.</summary>
public sealed partial class FocalPointView
{
    // The point that the user is editing, or null outside the editor.
    private FocalPointDto? _draft;
    private bool _isChosen;

    /// <summary>The shapes of the samples, each with its width divided by its height.</summary>
    internal static OrderedDictionary<string, double> Shapes { get; } =
        new() { ["2:1"] = 2, ["1:1"] = 1, ["9:16"] = 9.0 / 16 };

    /// <summary>The original. Its file must not change, so give the component a <c>@key</c>.</summary>
    [Parameter, EditorRequired] public OriginalDto Original { get; set; } = null!;

    /// <summary>Called after an attempt to store the point, when <see cref="Original"/> may be outdated.</summary>
    [Parameter] public EventCallback OnChanged { get; set; }

    private string ButtonText => (_draft, Original.FocalPoint) switch
    {
        (not null, _) => "Save",
        (_, null) => "Set focal point",
        _ => "Change focal point",
    };

    internal static string Describe(FocalPointDto? point) =>
        point is null ? "None" : Invariant($"{point.X:0.##%} from the left, {point.Y:0.##%} from the top");

    private static string Invariant(FormattableString text) => FormattableString.Invariant(text);

    private static string GetMarkStyle(FocalPointDto point) => Invariant($"left:{point.X:0.##%};top:{point.Y:0.##%};");

    // CSS positions an image by the fraction of the excess that lies before the visible part.
    private static double GetPosition(double point, double visible) =>
        visible >= 1 ? 0 : Math.Clamp((point - (visible / 2)) / (1 - visible), 0, 1);

    private static double? ParseFraction(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) && number is >= 0 and <= 1
            ? Math.Round(number, 2)
            : null;

    private string GetSampleStyle(FocalPointDto point, double ratio)
    {
        var visibleWidth = ratio * Original.Height / Original.Width;
        var (x, y) = (GetPosition(point.X, visibleWidth), GetPosition(point.Y, 1 / visibleWidth));
        return Invariant($"aspect-ratio:{ratio};object-position:{x:0.##%} {y:0.##%};");
    }

    private void Move(string area)
    {
        if (_draft is not null && area.Split(',').Select(ParseFraction).ToArray() is [{ } x, { } y, _, _])
            (_draft, _isChosen) = (new(x, y), true);
    }

    private Task OpenOrSaveAsync()
    {
        if (_draft is null) (_draft, _isChosen) = (Original.FocalPoint ?? new(0.5, 0.5), false);
        else if (_isChosen) return SaveAsync(_draft);
        else Snackbar.Add("Choose the point in the image, and then save it.", Severity.Info);
        return Task.CompletedTask;
    }

    private async Task SaveAsync(FocalPointDto? point)
    {
        if (IsBusy) return;
        var isSaved = await ReportAsync(async () =>
        {
            var saved = (await Library.SetFocalPointAsync(Original, point)).FocalPoint;
            return $"The focal point was {(saved is null ? "removed" : "saved")}. Publish the new URLs, because "
                + "browsers keep the images of the old ones.";
        });
        if (isSaved) _draft = null;
        await OnChanged.InvokeAsync();
    }
}
