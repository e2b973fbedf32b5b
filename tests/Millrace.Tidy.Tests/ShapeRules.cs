using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for the location, naming and design of types.</summary>
internal static class ShapeRules
{
    /// <summary>
    /// Finds files that declare types but none with the file's name. <c>Thing.Part.cs</c> must declare <c>Thing</c>.
    /// </summary>
    public static IEnumerable<Finding> TypePerFile(TextFile file)
    {
        var types = TopTypes(file).Select(GetTypeName).ToList();
        var expected = file.Name.Split('.')[0];
        return types.Count == 0 || types.Contains(expected) || IsProgram(file)
            ? []
            : [file.At(1, $"The file declares no type named {expected}. Name it after its main type, {types[0]}.")];
    }

    /// <summary>Finds namespaces that do not match the project name and directory path.</summary>
    /// <param name="projects">
    /// All project files. A file belongs to the project in its nearest ancestor directory.
    /// </param>
    public static IEnumerable<Finding> NamespaceIsFolder(TextFile file, IEnumerable<TextFile> projects)
    {
        if (FindProject(file, projects) is not { } project || TopTypes(file).Count == 0 || IsProgram(file)) return [];
        var expected = GetExpectedNamespace(file, project);
        var found = file.Syntax.Members.OfType<BaseNamespaceDeclarationSyntax>().ToList();
        var wrong = found.Where(declared => declared.Name.ToString() != expected).ToList();
        return found.Count == 0
            ? [file.At(1, $"The file has no namespace. Declare the namespace {expected}.")]
            : wrong.Select(declared => file.At(declared, $"The namespace must match the directory: {expected}."));
    }

    /// <summary>Finds type names that have a meaningless suffix.</summary>
    public static IEnumerable<Finding> TypeNames(TextFile file) => file.Syntax.DescendantNodes()
        .OfType<MemberDeclarationSyntax>()
        .Where(type => Conventions.TypeEndingsForbidden.Any(
            end => GetTypeName(type).EndsWith(end, StringComparison.Ordinal)))
        .Select(
            type => file.At(type, $"{GetTypeName(type)} has a meaningless suffix. Name the type after its purpose."));

    /// <summary>Finds disposable records. Each copy of such a record would dispose the same resource.</summary>
    public static IEnumerable<Finding> DisposableRecords(TextFile file) => file.Syntax.DescendantNodes()
        .OfType<RecordDeclarationSyntax>()
        .Where(type => type.BaseList?.Types.Any(IsDisposable) ?? false)
        .Select(type => file.At(type, $"{GetTypeName(type)} is a disposable record. Make it a class."));

    /// <summary>Finds code that depends on the numeric order of conversion failures.</summary>
    public static IEnumerable<Finding> OrderedFailures(TextFile file) => file.Syntax.DescendantNodes()
        .Where(node => node switch
        {
            RelationalPatternSyntax pattern => IsFailure(pattern.Expression),
            BinaryExpressionSyntax { OperatorToken.Text: "<" or "<=" or ">" or ">=" } compared =>
                IsFailure(compared.Left) || IsFailure(compared.Right),
            _ => false,
        })
        .Select(node => file.At(node, "Failure values have no defined order. Check the failure's kind instead."));

    private static bool IsDisposable(BaseTypeSyntax type) =>
        type.Type.ToString() is "IDisposable" or "IAsyncDisposable";

    private static bool IsFailure(ExpressionSyntax expression) =>
        expression.ToString().StartsWith("ConversionFailure.", StringComparison.Ordinal);

    /// <summary>Finds directories that are named after a kind of type.</summary>
    public static IEnumerable<Finding> FolderNames(string path) => path.Split('/').SkipLast(1)
        .Where(folder => Conventions.FolderNamesForbidden.Contains(folder, StringComparer.OrdinalIgnoreCase))
        .Where(folder => !path.StartsWith($"src/{folder}/", StringComparison.Ordinal))
        .Select(folder => new Finding(path, 1, $"Name the directory {folder}/ after a feature, not a kind of type."));

    /// <summary>Returns the project in the nearest ancestor directory of a file.</summary>
    public static TextFile? FindProject(TextFile file, IEnumerable<TextFile> projects) => projects
        .Where(project => file.Path.StartsWith(project.Folder + "/", StringComparison.Ordinal))
        .MaxBy(project => project.Folder.Length);

    private static string GetExpectedNamespace(TextFile file, TextFile project) =>
        (Path.GetFileNameWithoutExtension(project.Name) + file.Folder[project.Folder.Length..]).Replace('/', '.');

    private static bool IsProgram(TextFile file) => file.Syntax.Members.OfType<GlobalStatementSyntax>().Any();

    private static List<MemberDeclarationSyntax> TopTypes(TextFile file) =>
        [.. file.Syntax.Members.Concat(file.Syntax.Members.OfType<BaseNamespaceDeclarationSyntax>()
            .SelectMany(declared => declared.Members)).Where(member => GetTypeName(member).Length > 0)];

    /// <summary>Returns the name of a type or delegate, or an empty string for any other member.</summary>
    private static string GetTypeName(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        DelegateDeclarationSyntax type => type.Identifier.Text,
        _ => "",
    };
}
