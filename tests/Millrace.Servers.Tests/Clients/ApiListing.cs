using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Razor.TagHelpers;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Formats public types and members as they appear in a release's <c>api-dotnet.txt</c>.</summary>
internal static class ApiListing
{
    private static readonly Dictionary<Type, string> Keywords = new()
    {
        [typeof(void)] = "void",
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(int)] = "int",
        [typeof(long)] = "long",
        [typeof(double)] = "double",
        [typeof(string)] = "string",
    };

    private static NullabilityInfoContext Nullability => new();

    public static string Describe(Type type) => type switch
    {
        { IsEnum: true } => $"enum {type.FullName}",
        { IsAbstract: true, IsSealed: true } => $"static class {type.FullName}",
        _ => When(type.IsSealed, "sealed ") + (type.GetMethod("<Clone>$") is null ? "class " : "record ")
            + type.FullName + When(type.BaseType != typeof(object), $" : {type.BaseType?.Name}"),
    };

    public static IEnumerable<string> DescribeMembers(Type type) => type.GetMembers().Select(member => member switch
    {
        FieldInfo { IsLiteral: true } constant => $"{constant.Name} = {constant.GetRawConstantValue()}",
        ConstructorInfo constructor => type.Name + FormatParameters(constructor),
        PropertyInfo property => FormatProperty(property),
        MethodInfo method => When(method.IsStatic, "static ")
            + When(method.GetBaseDefinition().DeclaringType != method.DeclaringType, "override ")
            + $"{FormatType(Nullability.Create(method.ReturnParameter))} {method.Name}{FormatParameters(method)}",
        _ => member.Name,
    });

    private static string FormatProperty(PropertyInfo property)
    {
        var setter = property.GetSetMethod()?.ReturnParameter.GetRequiredCustomModifiers();
        var accessors = When(property.GetGetMethod() is not null, "get; ")
            + (setter is null ? "" : setter.Contains(typeof(IsExternalInit)) ? "init; " : "set; ");
        var html = property.GetCustomAttribute<HtmlAttributeNameAttribute>()?.Name;
        return When(property.GetAccessors()[0].IsStatic, "static ")
            + When(property.IsDefined(typeof(RequiredMemberAttribute)), "required ")
            + $"{FormatType(Nullability.Create(property))} {property.Name} {{ {accessors}}}"
            + When(html is not null, $"  [attribute {html}]");
    }

    private static string FormatParameters(MethodBase method) =>
        "(" + When(method.IsDefined(typeof(ExtensionAttribute)), "this ")
        + string.Join(", ", method.GetParameters().Select(FormatParameter)) + ")";

    private static string FormatParameter(ParameterInfo parameter)
    {
        var type = FormatType(Nullability.Create(parameter));
        var value = parameter.DefaultValue switch
        {
            null => type.EndsWith('?') ? "null" : "default",
            string text => $"\"{text}\"",
            var other => other.ToString(),
        };
        return When(parameter.ParameterType.IsByRef, parameter.IsOut ? "out " : "ref ") + $"{type} {parameter.Name}"
            + When(parameter.HasDefaultValue, $" = {value}");
    }

    private static string FormatType(NullabilityInfo info)
    {
        var type = info.Type.IsByRef ? info.Type.GetElementType()! : info.Type;
        type = Nullable.GetUnderlyingType(type) ?? type;
        var name = type.IsArray ? FormatType(info.ElementType!) + "[]"
            : Keywords.GetValueOrDefault(type, type.Name.Split('`')[0]);
        return name + When(type.IsGenericType, $"<{string.Join(", ", info.GenericTypeArguments.Select(FormatType))}>")
            + When(info.ReadState == NullabilityState.Nullable, "?");
    }

    private static string When(bool condition, string text) => condition ? text : "";
}
