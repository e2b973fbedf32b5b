using System.Text;
using NetVips;

namespace Millrace.Bench.Comparison;

/// <summary>Generates images that are not photos.</summary>
internal static class Graphics
{
    private const string Sentence = "Sphinx of black quartz, judge my vow: 1,234.56 units in 78 boxes. ";

    /// <summary>PNG files. No dimension is a multiple of 16.</summary>
    public static IEnumerable<Photo> All => [Text, Screenshot, RedOnBlue, Gradient];

    public static Photo Icon => new("icon.svg", Encoding.UTF8.GetBytes(
        """
        <svg xmlns='http://www.w3.org/2000/svg' width='512' height='512' viewBox='0 0 24 24'>
        <rect x='1' y='3' width='22' height='18' rx='3' fill='#1e3c8c'/><circle cx='8' cy='9' r='2' fill='#fc3'/>
        <path d='M4 18l5-5 3 3q3-7 8 2z' fill='#2a5' stroke='#fff' stroke-linejoin='round'/></svg>
        """));

    private static Photo Text => Render("text", "<rect width='100%' height='100%' fill='white'/>" + Lines("black", 40));

    private static Photo RedOnBlue => Render("red on blue",
        """
        <rect width='100%' height='100%' fill='#1428c8'/>
        <g fill='#e6141e' font-weight='bold'><text x='60' y='260' font-size='210'>Winter sale</text>
        <text x='60' y='440' font-size='84'>Everything must go by Friday</text><circle cx='300' cy='760' r='180'/></g>
        """);

    private static Photo Gradient => Render("gradient",
        """
        <linearGradient id='a' y2='1'><stop stop-color='#104070'/><stop offset='1' stop-color='#f0c080'/>
        </linearGradient><radialGradient id='b'><stop stop-color='#fff' stop-opacity='.6'/>
        <stop offset='1' stop-color='#fff' stop-opacity='0'/></radialGradient>
        <rect width='100%' height='100%' fill='url(#a)'/><rect width='100%' height='100%' fill='url(#b)'/>
        """);

    private static Photo Screenshot => Render("screenshot",
        "<rect width='100%' height='100%' fill='#f6f7fa'/>" + Lines("#282c3c", 150)
        + "<rect width='100%' height='96' fill='#1e3c8c'/><rect x='900' y='180' width='660' height='440' fill='white'/>"
        + "<polyline points='930,580 1050,420 1170,480 1290,260 1410,330 1530,210' fill='none' stroke='#e33' "
        + "stroke-width='6'/><rect x='900' y='840' width='340' height='100' rx='16' fill='#2a5'/>"
        + "<g fill='white' font-size='44'><text x='30' y='64'>Orders</text><text x='990' y='905'>Export</text></g>");

    private static string Lines(string color, int top) => string.Concat(Enumerable.Range(0, 20).Select(line =>
        $"<text x='20' y='{top + (line * 48)}' font-size='{22 + (line % 4 * 6)}' fill='{color}'>"
        + $"{Sentence[line..]}{Sentence}</text>"));

    private static Photo Render(string name, string content)
    {
        using var drawing = Image.SvgloadBuffer(Encoding.UTF8.GetBytes(
            "<svg xmlns='http://www.w3.org/2000/svg' width='1603' height='1001' font-family='sans-serif'>"
            + content + "</svg>"));
        return new(name, drawing.Flatten().PngsaveBuffer());
    }
}
