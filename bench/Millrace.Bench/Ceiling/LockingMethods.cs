using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace Millrace.Bench.Ceiling;

/// <summary>Finds the methods that take a lock, so that a new lock is measured without being listed.</summary>
internal static class LockingMethods
{
    public static IReadOnlyList<MethodName> Find(string assemblyPath)
    {
        using var file = new PEReader(File.OpenRead(assemblyPath));
        var metadata = file.GetMetadataReader();
        var calls = metadata.MemberReferences.Where(member => EntersLock(metadata, member)).SelectMany(Encode).ToList();
        return
        [
            .. from method in metadata.MethodDefinitions.Select(metadata.GetMethodDefinition)
               where method.RelativeVirtualAddress != 0
               let code = file.GetMethodBody(method.RelativeVirtualAddress).GetILBytes()
               where calls.Exists(call => code.AsSpan().IndexOf(call) >= 0)
               select MethodName.FromCompiled(
                   GetTypeName(metadata, method.GetDeclaringType()), metadata.GetString(method.Name)),
        ];
    }

    private static bool EntersLock(MetadataReader metadata, MemberReferenceHandle handle)
    {
        var member = metadata.GetMemberReference(handle);
        if (member.Parent.Kind != HandleKind.TypeReference) return false;
        var type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent);
        if (metadata.GetString(type.Name) is not (nameof(Lock) or nameof(Monitor))) return false;
        var name = metadata.GetString(member.Name);
        return name is nameof(Lock.Enter) or nameof(Lock.EnterScope) or nameof(Lock.TryEnter);
    }

    // Returns the instructions that call a method.
    private static byte[][] Encode(MemberReferenceHandle method)
    {
        var token = BitConverter.GetBytes(MetadataTokens.GetToken(method));
        return [[(byte)ILOpCode.Call, .. token], [(byte)ILOpCode.Callvirt, .. token]];
    }

    private static string GetTypeName(MetadataReader metadata, TypeDefinitionHandle handle)
    {
        var type = metadata.GetTypeDefinition(handle);
        var name = metadata.GetString(type.Name);
        return type.IsNested
            ? $"{GetTypeName(metadata, type.GetDeclaringType())}+{name}"
            : $"{metadata.GetString(type.Namespace)}.{name}";
    }
}
