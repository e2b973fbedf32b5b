using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>Loads SVG files in Chromium from a loopback server that sends no content security policy.</summary>
[Trait("Suite", "engines")]
public sealed class SvgBrowserTests(Kernels kernels)
{
    private const string Xhtml = "xmlns='http://www.w3.org/1999/xhtml'";
    private const string Svg = $"<svg xmlns='http://www.w3.org/2000/svg' {SvgDrawings.Box}";
    private const string Rect = $"<rect {SvgDrawings.Box}";

    // Clicks the links in each frame after animations have had time to change them.
    private const string Clicker =
        """
        <script>onload = () => setTimeout(() => {
          for (const frame of document.querySelectorAll('iframe'))
            frame.contentDocument.querySelector('a')?.dispatchEvent(new MouseEvent('click'));
        }, 500)</script>
        """;

    // Each document requests the path HIT, either directly or from a script.
    private static readonly string[] ActiveDocuments =
    [
        $"{Svg}><script>fetch('HIT')</script></svg>",
        $"{Svg}><script href='HIT'/></svg>",
        $"{Svg} onload='fetch(\"HIT\")'/>",
        $"{Svg}><s:script xmlns:s='http://www.w3.org/2000/svg'>fetch('HIT')</s:script></svg>",
        $"{Svg}><script {Xhtml}>fetch('HIT')</script></svg>",
        $"{Svg}><desc><img {Xhtml} src='HIT'/></desc></svg>",
        $"{Svg}><foreignObject><iframe {Xhtml} src='HIT'/></foreignObject></svg>",
        $"{Svg}><a href='java&#9;script:fetch(\"HIT\")'>{Rect}/></a></svg>",
        $"{Svg}><a href='HIT'>{Rect}/></a></svg>",
        $"{Svg}><image href='HIT'/></svg>",
        $"{Svg}><image xmlns:q='http://www.w3.org/1999/xlink' q:href='HIT'/></svg>",
        $"{Svg}><image href='data:,' onerror='fetch(\"HIT\")'/></svg>",
        $"{Svg}><use href='HIT#a'/></svg>",
        $"{Svg}><filter id='f'><feImage href='HIT'/></filter>{Rect} filter='url(#f)'/></svg>",
        $"{Svg}><image><set attributeName='href' to='HIT'/></image></svg>",
        $"{Svg}>{Rect}><set attributeName='mask' to='url(HIT#a)'/></rect></svg>",
        $"{Svg}>{Rect} cursor='url(HIT),auto'/></svg>",
        $"{Svg} style='background:image-set(\"HIT\" 1x)'/>",
        $@"{Svg} style='background:\75\72\6c (HIT)'/>",
        $"{Svg} style='--a:url(HIT);background:var(--a)'/>",
        $"{Svg}><style>@im<!-- -->port 'HIT';</style></svg>",
        $@"{Svg}><style>@\69mport 'HIT';</style></svg>",
        $"{Svg}><style>svg{{a:url(#/*);background:url(HIT);b:url(#*/)}}</style></svg>",
        $"{Svg}><style>@font-face{{font-family:a;src:url(HIT)}}</style><text font-family='a'>a</text></svg>",
        $"{Svg}><style>@import 'data:text/css,@import \"ORIGINHIT\";';</style></svg>",
        $"<?xml-stylesheet type='text/css' href='HIT'?>{Svg}/>",
        $"<!DOCTYPE svg [<!ENTITY e '<script {Xhtml.Replace('\'', '"')}>fetch(\"HIT\")</script>'>]>{Svg}>&e;</svg>",
        $"<!DOCTYPE svg [<!ATTLIST svg onload CDATA 'fetch(\"HIT\")'>]>{Svg}/>",
    ];

    private static readonly ExternalTool Chromium = new("chromium", "chromium");

    private readonly ConcurrentDictionary<string, byte[]> _files = new();
    private readonly ConcurrentBag<string> _requests = [];

    [Fact]
    public async Task Sanitized_RunsNoScriptAndRequestsNothing()
    {
        await using var server = await StubServer.StartAsync(RespondAsync);
        for (var i = 0; i < ActiveDocuments.Length; i++)
        {
            var text = ActiveDocuments[i].Replace("ORIGIN", server.Address, StringComparison.Ordinal);
            byte[] Requesting(string path) =>
                Encoding.UTF8.GetBytes(text.Replace("HIT", path, StringComparison.Ordinal));
            _files[$"/original/{i}"] = Requesting($"/expected/{i}");
            _files[$"/sanitized/{i}"] = (await kernels.ConvertAsync(Requesting($"/leak/{i}"), "format=svg")).Bytes;
        }

        Show(server, Clicker + string.Concat(_files.Keys.Select(path => $"<iframe src='{path}'></iframe>")));

        // The requests of the originals prove that each document is active in this browser.
        var expected = _files.Keys.Concat(ActiveDocuments.Select((_, i) => $"/expected/{i}")).ToList();
        Assert.Empty(_requests.Except(expected));
        Assert.Empty(expected.Except(_requests));
    }

    [Fact]
    public async Task SanitizedAndRendered_LookLikeTheOriginal()
    {
        await using var server = await StubServer.StartAsync(RespondAsync);
        var drawings = SvgDrawings.Red.ToList();
        var page = new StringBuilder("<body style='margin:0;line-height:0'>");
        foreach (var (i, (_, svg)) in drawings.Index())
        {
            _files[$"/original/{i}"] = svg;
            _files[$"/sanitized/{i}"] = (await kernels.ConvertAsync(svg, "format=svg")).Bytes;
            page.Append(FormattableString.Invariant($"<img src='/original/{i}'><img src='/sanitized/{i}'><br>"));
        }

        var screen = Show(server, page.ToString());

        var mismatches = new List<string>();
        foreach (var (i, (name, svg)) in drawings.Index())
        {
            var (original, sanitized) = (screen.Crop(0, i * 48, 96, 48), screen.Crop(96, i * 48, 96, 48));
            var rendered = await kernels.RasterAsync(svg, "background=ffffff");
            var mismatch = ImageComparison.FindMismatch(original, sanitized, Tolerance.Exact)
                ?? ImageComparison.FindMismatch(original, rendered, Tolerance.Rounding);
            if (mismatch is not null) mismatches.Add($"{name}: {mismatch}");
        }
        Assert.True(mismatches.Count == 0, string.Join('\n', mismatches));
    }

    private Raster Show(StubServer server, string html)
    {
        _files["/"] = Encoding.UTF8.GetBytes("<!DOCTYPE html><link rel='icon' href='data:,'>" + html);
        return Raster.From(Chromium.Run(
            [], "unused", "page.png", "--headless", "--no-sandbox", "--disable-gpu", "--user-data-dir=profile",
            "--disable-background-networking", "--no-proxy-server", "--disable-dev-shm-usage",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--force-color-profile=srgb",
            "--window-size=2400,2400", "--virtual-time-budget=3000", "--screenshot=page.png", server.Address));
    }

    private async Task RespondAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        _requests.Add(path);
        context.Response.ContentType = path == "/" ? "text/html" : "image/svg+xml";
        if (_files.TryGetValue(path, out var file)) await context.Response.Body.WriteAsync(file);
        else context.Response.StatusCode = StatusCodes.Status404NotFound;
    }
}
