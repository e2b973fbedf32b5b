using System.Text;

namespace Millrace.Top;

/// <summary>A full-screen terminal view. Disposing it restores the previous terminal contents.</summary>
internal sealed class Screen : IDisposable
{
    private const string Enter = "\e[?1049h\e[?25l";
    private const string Leave = "\e[?25h\e[?1049l";
    private const string Home = "\e[H";
    private const string EndOfLine = "\e[K";
    private const string EndOfScreen = "\e[J";

    private readonly TextWriter _terminal = Console.Out;

    /// <summary>Switches to the alternate screen and hides the cursor.</summary>
    public Screen() => _terminal.Write(Enter);

    /// <summary>Replaces the screen contents with the lines, clipped to the terminal size.</summary>
    public void Show(IEnumerable<string> lines)
    {
        var (width, height) = (Size(Console.WindowWidth), Size(Console.WindowHeight));
        var text = new StringBuilder(Home);
        foreach (var (number, line) in lines.Take(height).Index())
        {
            if (number > 0) text.Append("\r\n");
            text.Append(line.AsSpan(0, Math.Min(line.Length, width))).Append(EndOfLine);
        }
        _terminal.Write(text.Append(EndOfScreen));
    }

    public void Dispose() => _terminal.Write(Leave);

    // Some terminals do not report their size.
    private static int Size(int reported) => reported > 0 ? reported : int.MaxValue;
}
