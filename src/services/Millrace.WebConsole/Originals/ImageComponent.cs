using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>The base of components that work with images in the browser.</summary>
public abstract class ImageComponent : ConsoleComponent
{
    private BrowserImages? _images;

    private protected BrowserImages Images => _images ??= new(Scripts, Closing);

    [Inject] private IJSRuntime Scripts { get; set; } = null!;
}
