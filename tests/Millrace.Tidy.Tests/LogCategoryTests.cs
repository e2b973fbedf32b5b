using Microsoft.CodeAnalysis.CSharp.Syntax;
using Millrace.Hosting.Logging;

namespace Millrace.Tidy.Tests;

/// <summary>Fails when a class that logs is moved or renamed without an entry in <see cref="LogCategories"/>.</summary>
public sealed class LogCategoryTests
{
    private static readonly List<string> Classes =
    [
        .. from file in Repository.Code
           where file.Path.StartsWith("src/", StringComparison.Ordinal)
           from declared in file.Syntax.Members.OfType<BaseNamespaceDeclarationSyntax>()
           from type in declared.Members.OfType<ClassDeclarationSyntax>()
           select $"{declared.Name}.{type.Identifier.Text}",
    ];

    [Theory]
    [InlineData("v0_2")]
    [InlineData("v0_4")]
    [InlineData("v0_5")]
    public void ReleasedCategories_EachBelongToAClass(string release)
    {
        var released =
            File.ReadAllLines(Path.Combine(Repository.Root, "tests/Released", release, "log-categories.txt"));

        Assert.NotEmpty(released);
        Assert.Empty(released.Except(Classes.Select(LogCategories.Resolve)));
    }

    [Fact]
    public void CategoryTable_ListsOnlyClassesThatExist() => Assert.Empty(LogCategories.Released.Keys.Except(Classes));
}
