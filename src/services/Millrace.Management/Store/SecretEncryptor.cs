using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using Millrace.Core.Directories;
using Millrace.Primitives.Files;

namespace Millrace.Management.Store;

/// <summary>
/// Encrypts secrets before they are stored, so that a copy of the database alone does not reveal them. Uses AES-256-GCM
/// with a random nonce per value and the owner's ID as associated data. Thread-safe.
/// </summary>
internal sealed partial class SecretEncryptor : IDisposable
{
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const byte Version = 1;

    // AesGcm has a single native context. Concurrent use fails, or produces a value that cannot be decrypted.
    private readonly Lock _cipherLock = new();
    private readonly AesGcm _cipher;

    /// <summary>Reads the encryption key, and creates the key file if it does not exist.</summary>
    /// <exception cref="IOException">The key file cannot be read or created, or is invalid.</exception>
    public SecretEncryptor(IOptions<StoreOptions> options)
    {
        var key = LoadOrCreateKey(options.Value.SealFile);
        _cipher = new AesGcm(key, TagBytes);
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Encrypts a value.</summary>
    /// <param name="text">The UTF-8 plaintext.</param>
    /// <param name="owner">The owner's ID. The same ID is required for decryption.</param>
    public byte[] Encrypt(ReadOnlySpan<byte> text, string owner)
    {
        var whole = new byte[1 + NonceBytes + TagBytes + text.Length];
        whole[0] = Version;
        var nonce = whole.AsSpan(1, NonceBytes);
        RandomNumberGenerator.Fill(nonce);
        lock (_cipherLock)
        {
            _cipher.Encrypt(
                nonce, text, whole.AsSpan(1 + NonceBytes + TagBytes), whole.AsSpan(1 + NonceBytes, TagBytes),
                GetAssociatedData(owner));
        }
        return whole;
    }

    /// <summary>Decrypts a value.</summary>
    /// <exception cref="InvalidDataException">
    /// The value was encrypted with a different key or for a different owner, or has been modified.
    /// </exception>
    public byte[] Decrypt(ReadOnlySpan<byte> whole, string owner)
    {
        try
        {
            if (whole.Length < 1 + NonceBytes + TagBytes || whole[0] != Version)
                throw new InvalidDataException($"The encrypted data for '{owner}' has an unknown format.");
            var text = new byte[whole.Length - 1 - NonceBytes - TagBytes];
            lock (_cipherLock)
            {
                _cipher.Decrypt(
                    whole.Slice(1, NonceBytes), whole[(1 + NonceBytes + TagBytes)..],
                    whole.Slice(1 + NonceBytes, TagBytes), text, GetAssociatedData(owner));
            }
            return text;
        }
        catch (CryptographicException exception)
        {
            throw new InvalidDataException(
                $"Cannot decrypt the data for '{owner}'. Set Management:Store:SealFile to the key file that was used "
                + "to encrypt the data.", exception);
        }
    }

    public void Dispose() => _cipher.Dispose();

    private static byte[] GetAssociatedData(string owner) => System.Text.Encoding.UTF8.GetBytes(owner);

    private static byte[] LoadOrCreateKey(string path)
    {
        if (!File.Exists(path)) CreateKeyFile(path);
        var text = File.ReadAllText(path).Trim();
        return text.Length == KeyBytes * 2 && text.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(text)
            : throw new IOException(
                $"The key file '{path}' (Management:Store:SealFile) must contain {KeyBytes * 2} hexadecimal digits. "
                + "Restore the file from a backup. "
                + "Delete it to generate a new key only if the database has never stored a secret.");
    }

    // If two processes create the key concurrently, one succeeds and both read that key.
    private static void CreateKeyFile(string path)
    {
        WriteAccess.Require("Management:Store:SealFile", Path.GetDirectoryName(Path.GetFullPath(path))!);
        var draftPath = $"{path}.{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8))}";
        var key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes));
        using var draft = new DraftFile(draftPath, AtomicFile.OwnerOnly);
        draft.Stream.Write(Encoding.ASCII.GetBytes(key + "\n"));
        draft.Close(Durability.OldOrNew);
        PublishIfAbsent(draftPath, path);
    }

    // On Unix, File.Move checks for an existing file and then renames, so two processes could both succeed. link() is
    // atomic.
    private static void PublishIfAbsent(string draft, string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            if (Link(draft, path) == 0 || File.Exists(path)) return;
            throw new IOException($"Cannot create the key file '{path}' (Management:Store:SealFile): error "
                + FormattableString.Invariant($"{Marshal.GetLastPInvokeError()}."));
        }
        try
        {
            File.Move(draft, path, overwrite: false);
        }
        catch (IOException) when (File.Exists(path))
        {
            // Another process created the file first.
        }
    }

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string from, string to);
}
