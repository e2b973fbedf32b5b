using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for the length of lines, methods and files.</summary>
internal static class SizeRules
{
    public static IEnumerable<Finding> FileLength(TextFile file) => file.Lines.Count > Conventions.FileLinesMax
        ? [file.At(Conventions.FileLinesMax + 1,
            $"The file has {file.Lines.Count} lines; the limit is {Conventions.FileLinesMax}. Split the file.")]
        : [];

    public static IEnumerable<Finding> LineLength(TextFile file) => file.Lines.Index()
        .Where(line => line.Item.Length > Conventions.LineColumnsMax)
        .Select(line => file.At(line.Index + 1,
            $"The line has {line.Item.Length} columns; the limit is {Conventions.LineColumnsMax}. Wrap the line."));

    public static IEnumerable<Finding> MethodLength(TextFile file) => file.Syntax.DescendantNodes()
        .Where(IsMethod)
        .Select(method => (Method: method, Lines: TextFile.LineCount(method)))
        .Where(measured => measured.Lines > Conventions.MethodLinesMax)
        .Select(measured => file.At(measured.Method,
            $"The method has {measured.Lines} lines; the limit is {Conventions.MethodLinesMax}. Split the method."));

    private static bool IsMethod(SyntaxNode node) => node
        is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or AccessorDeclarationSyntax
        or AnonymousFunctionExpressionSyntax or PropertyDeclarationSyntax { ExpressionBody: not null };
}
