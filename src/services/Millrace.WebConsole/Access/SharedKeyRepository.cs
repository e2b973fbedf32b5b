using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Millrace.WebConsole.Access;

/// <summary>
/// A data protection key ring with one key, which is derived from a secret. Replicas that share the secret can read
/// each other's cookies without storing anything.
/// </summary>
internal sealed class SharedKeyRepository(string secret) : IXmlRepository
{
    /// <summary>A public identifier of the key.</summary>
    public Guid KeyId => new(Derive("millrace console key ID", 16));

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        var descriptor = new AuthenticatedEncryptorDescriptor(
            new(), new Microsoft.AspNetCore.DataProtection.Secret(Derive("millrace console key", 64))).ExportToXml();
        return
        [
            new XElement("key", new XAttribute("id", KeyId), new XAttribute("version", 1),
                new XElement("creationDate", DateTimeOffset.UnixEpoch),
                new XElement("activationDate", DateTimeOffset.UnixEpoch),
                new XElement("expirationDate", DateTimeOffset.UnixEpoch.AddYears(1_000)),
                new XElement("descriptor",
                    new XAttribute("deserializerType", descriptor.DeserializerType.AssemblyQualifiedName!),
                    descriptor.SerializedDescriptorElement)),
        ];
    }

    public void StoreElement(XElement element, string friendlyName) =>
        throw new NotSupportedException("The console's key is derived and cannot be replaced.");

    private byte[] Derive(string purpose, int length) => HKDF.DeriveKey(
        HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret), length, info: Encoding.UTF8.GetBytes(purpose));
}
