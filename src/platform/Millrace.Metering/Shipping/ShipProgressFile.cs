using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Metering.Journal;
using Millrace.Primitives.Files;

namespace Millrace.Metering.Shipping;

/// <summary>Persists a <see cref="ShipProgress"/> in its epoch's directory.</summary>
internal static class ShipProgressFile
{
    /// <summary>
    /// Reads an epoch's progress for one store. Returns the initial progress if the file does not exist.
    /// </summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static ShipProgress Read(EpochDirectory epoch, string store)
    {
        var path = GetPath(epoch, store);
        if (!File.Exists(path)) return ShipProgress.CreateInitial(epoch.Name);
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), ShipJson.Default.ShipProgress)
                ?? throw new InvalidDataException(
                    $"The usage upload progress file '{path}' is invalid. Move its directory elsewhere.");
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{path}' could not be parsed: {exception.Message}", exception);
        }
    }

    /// <summary>Saves the progress atomically. The progress is durable when this method returns.</summary>
    /// <exception cref="IOException">The write failed. The file is never left partially written.</exception>
    public static void Write(EpochDirectory epoch, string store, ShipProgress progress) => AtomicFile.Write(
        GetPath(epoch, store), JsonSerializer.SerializeToUtf8Bytes(progress, ShipJson.Default.ShipProgress),
        Durability.Full);

    private static string GetPath(EpochDirectory epoch, string store) => Path.Combine(epoch.Path, store + ".json");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ShipProgress))]
internal sealed partial class ShipJson : JsonSerializerContext;
