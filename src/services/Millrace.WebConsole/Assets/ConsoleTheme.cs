using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MudBlazor;

namespace Millrace.WebConsole.Assets;

/// <summary>The colors and fonts. Every text color has a contrast of at least 4.5 on the backgrounds.</summary>
internal static partial class ConsoleTheme
{
    /// <summary>
    /// Returns the CSS variables of both themes. On a page, MudBlazor's theme provider would write them into a style
    /// element, which the content security policy forbids.
    /// </summary>
    public static async Task<string> CreateStylesheetAsync(IServiceProvider services)
    {
        await using var scope = services.CreateAsyncScope();
        var logs = services.GetRequiredService<ILoggerFactory>();
        await using var renderer = new HtmlRenderer(scope.ServiceProvider, logs);
        return await renderer.Dispatcher.InvokeAsync(async () =>
            $":root {{{await RenderVariablesAsync(renderer, isDark: false)}}}\n"
            + $":root[data-theme=dark] {{{await RenderVariablesAsync(renderer, isDark: true)}}}\n");
    }

    private static async Task<string> RenderVariablesAsync(HtmlRenderer renderer, bool isDark)
    {
        var html = await renderer.RenderComponentAsync<MudThemeProvider>(ParameterView.FromDictionary(
            new Dictionary<string, object?>
            {
                [nameof(MudThemeProvider.Theme)] = CreateTheme(),
                [nameof(MudThemeProvider.IsDarkMode)] = isDark,
            }));
        return RootRule().Matches(html.ToHtmlString()).Single().Groups[1].Value;
    }

    private static MudTheme CreateTheme() => new()
    {
        PaletteLight = Paint(new PaletteLight(), new(
            Background: "#f6f8fa", Surface: "#ffffff", Text: "#17212b", Muted: "#52606d", Line: "#dde3e9",
            InputLine: "#7d8a97", Primary: "#0b6b7a", Info: "#1d5fb8", Success: "#17703c", Warning: "#8a5300",
            Error: "#b42323")),
        PaletteDark = Paint(new PaletteDark(), new(
            Background: "#0f151b", Surface: "#182029", Text: "#e6edf3", Muted: "#a3b1bf", Line: "#2c3845",
            InputLine: "#6f7f8f", Primary: "#56c7d6", Info: "#85b8ff", Success: "#63d18d", Warning: "#efb75a",
            Error: "#ff9088")),
        LayoutProperties = new() { DefaultBorderRadius = "8px" },
        Typography = new()
        {
            Default = new DefaultTypography
            {
                FontFamily = ["system-ui", "Segoe UI", "Roboto", "Helvetica Neue", "Arial", "sans-serif"],
                LetterSpacing = "normal",
            },
            Body1 = new Body1Typography { FontSize = ".9375rem", LetterSpacing = "normal" },
            H6 = new H6Typography { FontSize = "1.125rem", FontWeight = "600", LetterSpacing = "normal" },
            Button = new ButtonTypography { TextTransform = "none", FontWeight = "600", LetterSpacing = "normal" },
        },
    };

    private static T Paint<T>(T palette, Swatches colors) where T : Palette
    {
        palette.Background = palette.BackgroundGray = colors.Background;
        palette.Surface = colors.Surface;
        palette.TextPrimary = colors.Text;
        palette.TextSecondary = palette.ActionDefault = palette.Secondary = colors.Muted;
        palette.LinesDefault = palette.TableLines = palette.Divider = colors.Line;
        palette.LinesInputs = colors.InputLine;
        (palette.Primary, palette.Info, palette.Success) = (colors.Primary, colors.Info, colors.Success);
        (palette.Warning, palette.Error) = (colors.Warning, colors.Error);
        palette.PrimaryContrastText = palette.SecondaryContrastText = palette.InfoContrastText = colors.Surface;
        palette.SuccessContrastText = palette.WarningContrastText = palette.ErrorContrastText = colors.Surface;
        return palette;
    }

    [GeneratedRegex(@":root\s*\{([^}]*)\}")]
    private static partial Regex RootRule();

    private sealed record Swatches(
        string Background, string Surface, string Text, string Muted, string Line, string InputLine, string Primary,
        string Info, string Success, string Warning, string Error);
}
