using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for the length of lines, methods and files.</summary>
internal static class SizeRules
{
    public static IEnumerable<Finding> FileLength(TextFile file) => file.Lines.Count > House.FileLinesMax
        ? [file.At(House.FileLinesMax + 1,
            $"The file has {file.Lines.Count} lines; the limit is {House.FileLinesMax}. Split the file.")]
        : [];

    public static IEnumerable<Finding> LineLength(TextFile file) => file.Lines.Index()
        .Where(line => line.Item.Length > House.LineColumnsMax)
        .Select(line => file.At(line.Index + 1,
            $"The line has {line.Item.Length} columns; the limit is {House.LineColumnsMax}. Wrap the line."));

    public static IEnumerable<Finding> MethodLength(TextFile file) => file.Syntax.DescendantNodes()
        .Where(IsMethod)
        .Select(method => (Method: method, Lines: TextFile.LineCount(method)))
        .Where(measured => measured.Lines > House.MethodLinesMax)
        .Select(measured => file.At(measured.Method,
            $"The method has {measured.Lines} lines; the limit is {House.MethodLinesMax}. Split the method."));

    private static bool IsMethod(SyntaxNode node) => node
        is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or AccessorDeclarationSyntax
        or AnonymousFunctionExpressionSyntax or PropertyDeclarationSyntax { ExpressionBody: not null };
}
