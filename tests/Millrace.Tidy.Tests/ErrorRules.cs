using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for how code reports an API error.</summary>
internal static class ErrorRules
{
    /// <summary>Finds a <c>Problem</c> that accompanies a value in a tuple or through an out parameter.</summary>
    public static IEnumerable<Finding> ProblemsBesideValues(TextFile file) => file.Syntax.DescendantNodes()
        .Where(node => node switch
        {
            TupleTypeSyntax tuple => tuple.Elements.Any(element => IsProblem(element.Type)),
            ParameterSyntax parameter => IsOut(parameter) && IsProblem(parameter.Type),
            MethodDeclarationSyntax method => HasValueParameter(method.ReturnType, method.ParameterList),
            LocalFunctionStatementSyntax local => HasValueParameter(local.ReturnType, local.ParameterList),
            _ => false,
        })
        .Select(node => file.At(node, "Return a Result<T, Problem> instead of a tuple or an out parameter."));

    private static bool HasValueParameter(TypeSyntax returnType, ParameterListSyntax list) =>
        IsProblem(returnType) && list.Parameters.Any(IsOut);

    private static bool IsOut(ParameterSyntax parameter) => parameter.Modifiers.Any(SyntaxKind.OutKeyword);

    private static bool IsProblem(TypeSyntax? type) => type switch
    {
        NullableTypeSyntax nullable => IsProblem(nullable.ElementType),
        QualifiedNameSyntax qualified => IsProblem(qualified.Right),
        _ => type is IdentifierNameSyntax { Identifier.Text: "Problem" },
    };
}
