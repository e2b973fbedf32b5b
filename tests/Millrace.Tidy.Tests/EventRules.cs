using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for log events.</summary>
internal static class EventRules
{
    private const string Attribute = "LoggerMessage";

    /// <summary>Finds duplicate event IDs across all projects. Operators search and alert by event ID.</summary>
    /// <param name="files">All .cs files of the product.</param>
    public static IEnumerable<Finding> Ids(IEnumerable<TextFile> files) => files
        .SelectMany(Events)
        .GroupBy(one => one.Id)
        .SelectMany(same => same.Skip(1).Select(one => one.File.At(one.Line,
            $"Event ID {one.Id} is already used in {same.First().File.Path}. Choose an unused ID.")));

    private static IEnumerable<Event> Events(TextFile file) =>
        from attribute in file.Syntax.DescendantNodes().OfType<AttributeSyntax>()
        where attribute.Name.ToString() == Attribute
        let arguments = attribute.ArgumentList?.Arguments ?? []
        let id = arguments.FirstOrDefault(argument => argument.NameEquals?.Name.ToString() == "EventId")
            ?? arguments.FirstOrDefault(argument => argument.NameEquals is null)
        select new Event(file, TextFile.FirstLine(attribute), id?.Expression.ToString() ?? "none");

    private sealed record Event(TextFile File, int Line, string Id);
}
