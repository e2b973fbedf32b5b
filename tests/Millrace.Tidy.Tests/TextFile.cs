using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>A file from the repository, or an in-memory file that a test created.</summary>
/// <param name="path">The path relative to the repository root, with forward slashes.</param>
/// <param name="text">The file contents.</param>
internal sealed class TextFile(string path, string text)
{
    private static readonly CSharpParseOptions Newest = new(LanguageVersion.Preview);

    private readonly Lazy<CompilationUnitSyntax> _syntax =
        new(() => CSharpSyntaxTree.ParseText(text, Newest).GetCompilationUnitRoot());

    public string Path { get; } = path;

    public string Text { get; } = text;

    public string Folder { get; } = System.IO.Path.GetDirectoryName(path)!.Replace('\\', '/');

    public string Name { get; } = System.IO.Path.GetFileName(path);

    /// <summary>The lines of the file, without trailing empty lines.</summary>
    public IReadOnlyList<string> Lines { get; } = text.TrimEnd('\n').Split('\n');

    public bool IsCode => Name.EndsWith(".cs", StringComparison.Ordinal);

    public bool IsProject => Name.EndsWith(".csproj", StringComparison.Ordinal);

    /// <summary>The syntax tree of a .cs file.</summary>
    public CompilationUnitSyntax Syntax => _syntax.Value;

    public Finding At(int line, string advice) => new(Path, line, advice);

    public Finding At(SyntaxNode node, string advice) => At(FirstLine(node), advice);

    /// <summary>Returns the 1-based line on which a node starts, excluding leading comments.</summary>
    public static int FirstLine(SyntaxNode node) => node.GetLocation().GetLineSpan().StartLinePosition.Line + 1;

    /// <summary>Returns the number of lines that a node spans, excluding leading comments.</summary>
    public static int LineCount(SyntaxNode node) =>
        node.GetLocation().GetLineSpan().EndLinePosition.Line + 2 - FirstLine(node);
}
