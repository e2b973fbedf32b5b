using System.Globalization;
using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>A stacked bar chart made of HTML elements, so that its text keeps its size on narrow screens.</summary>
public sealed partial class ColumnChart
{
    private const int ColorCount = 6;
    private const int LabelsMax = 5;
    private static readonly int[] RoundSteps = [2, 4, 6, 8, 10];

    private long _top;

    /// <summary>The description of the chart for screen readers.</summary>
    [Parameter, EditorRequired] public string Label { get; set; } = "";

    [Parameter, EditorRequired] public IReadOnlyList<string> Series { get; set; } = [];

    [Parameter, EditorRequired] public IReadOnlyList<ChartColumn> Columns { get; set; } = [];

    private int LabelStep => (Columns.Count + LabelsMax - 1) / LabelsMax;

    protected override void OnParametersSet()
    {
        var highest = Columns.Select(column => column.Values.Sum()).Append(1).Max();
        var magnitude = (long)Math.Pow(10, Math.Floor(Math.Log10(highest)));
        _top = RoundSteps.Select(step => step * magnitude).First(top => top >= highest);
    }

    private static string GetColor(int series) =>
        string.Create(CultureInfo.InvariantCulture, $"series-{series % ColorCount}");

    private string GetHeight(long value) =>
        string.Create(CultureInfo.InvariantCulture, $"height:{100.0 * value / _top:0.##}%");

    private string Describe(ChartColumn column) => string.Join(
        '\n', column.Values.Zip(Series, (value, name) => $"{name}: {Format.Count(value)}").Prepend(column.Label));
}
