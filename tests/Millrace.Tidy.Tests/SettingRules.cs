using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>What holds of settings: the list of those that there are has every class of options.</summary>
internal static class SettingRules
{
    /// <summary>The file with that list.</summary>
    public const string ListPath = "src/app/Millrace.Hosting/Roles/KnownSettings.cs";

    /// <summary>A class of options that is read and not in the list: its settings are refused.</summary>
    /// <param name="files">The .cs files of the whole product, the list among them.</param>
    public static IEnumerable<Finding> Known(IReadOnlyCollection<TextFile> files)
    {
        var listed = files.Where(file => file.Path == ListPath)
            .SelectMany(file => file.Syntax.DescendantNodes().OfType<TypeOfExpressionSyntax>())
            .Select(type => NameOf(type.Type)).ToHashSet(StringComparer.Ordinal);
        var own = files.SelectMany(file => file.Syntax.DescendantNodes().OfType<RecordDeclarationSyntax>())
            .Select(type => type.Identifier.Text).ToHashSet(StringComparer.Ordinal);
        return from file in files
               from call in file.Syntax.DescendantNodes().OfType<GenericNameSyntax>()
               where call.Identifier.Text == "AddOptions"
               let options = NameOf(call.TypeArgumentList.Arguments[0])
               where own.Contains(options) && !listed.Contains(options)
               select file.At(call, $"Name {options} and its section in {ListPath}, or its settings are refused.");
    }

    private static string NameOf(TypeSyntax type) => type.ToString().Split('.')[^1];
}
