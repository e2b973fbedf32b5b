namespace Millrace.Imaging.Svg;

/// <summary>A string inside a <c>text</c> element. librsvg lays out each one separately.</summary>
/// <param name="Index">The position among the children of the parent.</param>
/// <param name="Opened">The elements that start between the previous run and this one, outermost first.</param>
internal sealed record SvgRun(SvgElement Parent, int Index, List<SvgElement> Opened)
{
    public string Text
    {
        get => (string)Parent.Children[Index];
        set => Parent.Children[Index] = value;
    }

    public static bool IsSpan(SvgElement element) => element.Name is "tspan" or "a";

    /// <summary>Returns the runs that are displayed.</summary>
    public static List<SvgRun> FindAll(SvgElement text, SvgStyles styles)
    {
        List<SvgRun> runs = [];
        List<SvgElement> opened = [];
        Visit(text);
        return runs;

        void Visit(SvgElement element)
        {
            opened.Add(element);
            foreach (var (index, child) in element.Children.Index())
            {
                if (child is SvgElement span)
                {
                    if (IsSpan(span) && styles.Find(span, "display") != "none") Visit(span);
                }
                else if (child is not "")
                {
                    runs.Add(new(element, index, opened));
                    opened = [];
                }
            }
        }
    }

    /// <summary>Groups runs into chunks. A chunk starts at a position of its own, and is aligned as a whole.</summary>
    public static List<List<SvgRun>> FindChunks(SvgElement text, SvgStyles styles)
    {
        List<List<SvgRun>> chunks = [];
        foreach (var run in FindAll(text, styles))
        {
            if (chunks.Count == 0 || run.FindPositioned("x") is not null || run.FindPositioned("y") is not null)
                chunks.Add([]);
            chunks[^1].Add(run);
        }
        return chunks;
    }

    /// <summary>Returns the innermost element that starts with this run and has an attribute, or null.</summary>
    public SvgElement? FindPositioned(string attribute) => Opened.FindLast(each => each.Get(attribute) != "");
}
