using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;

namespace Millrace.Metering.Journal;

/// <summary>
/// Encodes usage records as journal frames: checksum, length and payload, in little-endian order. The CRC-32C checksum
/// also covers the epoch and sequence number, which are not stored in the frame, so a frame is valid only at its
/// original position.
/// </summary>
internal static class JournalFrame
{
    /// <summary>Maximum length of a tenant ID, in UTF-8 bytes.</summary>
    public const int TenantBytesMax = 400;

    /// <summary>Size of the frame header (checksum and length), in bytes.</summary>
    public const int HeaderBytes = 6;

    /// <summary>Maximum size of a frame. Each variable-length integer takes at most 10 bytes.</summary>
    public const int BytesMax = HeaderBytes + FixedBytes + (9 * 10) + TenantBytesMax;

    private const int FixedBytes = 37;
    private const byte None = 0xff;

    /// <summary>Encodes a record as a frame and returns the frame's length.</summary>
    /// <param name="frame">The destination buffer, at least <see cref="BytesMax"/> bytes long.</param>
    /// <param name="at">
    /// The adjusted timestamp, in Unix milliseconds. The frame also stores the difference from the record's own
    /// timestamp.
    /// </param>
    public static int Write(Span<byte> frame, long epoch, long sequence, UsageRecord record, long at)
    {
        var payload = frame[HeaderBytes..];
        BinaryPrimitives.WriteInt64LittleEndian(payload, at);
        BinaryPrimitives.WriteInt64LittleEndian(payload[8..], at - record.At.ToUnixTimeMilliseconds());
        record.Id.TryWriteBytes(payload[16..], bigEndian: true, out _);
        payload[32] = (byte)record.Lane;
        payload[33] = (byte)record.Class;
        payload[34] = record.Source is { } source ? (byte)source : None;
        payload[35] = record.Result is { } result ? (byte)result : None;
        payload[36] = record.IsBillable ? (byte)1 : (byte)0;
        var length = FixedBytes + WriteVariable(payload[FixedBytes..], record);
        BinaryPrimitives.WriteUInt16LittleEndian(frame[4..], (ushort)length);
        BinaryPrimitives.WriteUInt32LittleEndian(frame, ComputeChecksum(epoch, sequence, payload[..length]));
        return HeaderBytes + length;
    }

    /// <summary>Validates the frame at the start of a buffer and returns its payload.</summary>
    /// <param name="sequence">The expected sequence number, which is part of the checksum.</param>
    /// <returns>False if the frame is truncated or invalid.</returns>
    public static bool TryGetPayload(
        ReadOnlySpan<byte> bytes, long epoch, long sequence, out ReadOnlySpan<byte> payload)
    {
        payload = default;
        if (bytes.Length < HeaderBytes) return false;
        var length = BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]);
        if (length < FixedBytes || length > BytesMax - HeaderBytes || bytes.Length < HeaderBytes + length) return false;
        payload = bytes.Slice(HeaderBytes, length);
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes) == ComputeChecksum(epoch, sequence, payload);
    }

    /// <summary>Decodes the payload of a validated frame.</summary>
    public static JournalEntry Read(long sequence, ReadOnlySpan<byte> payload)
    {
        var at = BinaryPrimitives.ReadInt64LittleEndian(payload);
        var numbers = payload[FixedBytes..];
        var record = new UsageRecord
        {
            Id = new Guid(payload.Slice(16, 16), bigEndian: true),
            At = DateTimeOffset.FromUnixTimeMilliseconds(at),
            Lane = (Lane)payload[32],
            Class = (UsageClass)payload[33],
            Source = DecodeFormat(payload[34]),
            Result = DecodeFormat(payload[35]),
            IsBillable = payload[36] != 0,
            BytesIn = ReadNumber(ref numbers),
            BytesOut = ReadNumber(ref numbers),
            Pixels = ReadNumber(ref numbers),
            Results = (int)ReadNumber(ref numbers),
            Status = (int)ReadNumber(ref numbers),
            Duration = TimeSpan.FromMicroseconds(ReadNumber(ref numbers)),
            Tenant = ReadText(ref numbers),
        };
        if (!numbers.IsEmpty) record = record with { Counts = ReadCounts(ref numbers, record.Results) };
        return new(sequence, record, BinaryPrimitives.ReadInt64LittleEndian(payload[8..]));
    }

    /// <summary>Computes the CRC-32C checksum of the epoch, sequence number and bytes.</summary>
    public static uint ComputeChecksum(long epoch, long sequence, ReadOnlySpan<byte> bytes)
    {
        var check = BitOperations.Crc32C(BitOperations.Crc32C(uint.MaxValue, (ulong)epoch), (ulong)sequence);
        for (; bytes.Length >= 8; bytes = bytes[8..])
        {
            check = BitOperations.Crc32C(check, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }
        foreach (var rest in bytes) check = BitOperations.Crc32C(check, rest);
        return ~check;
    }

    private static int WriteVariable(Span<byte> bytes, UsageRecord record)
    {
        var length = 0;
        length += WriteNumber(bytes[length..], record.BytesIn);
        length += WriteNumber(bytes[length..], record.BytesOut);
        length += WriteNumber(bytes[length..], record.Pixels);
        length += WriteNumber(bytes[length..], record.Results);
        length += WriteNumber(bytes[length..], record.Status);
        length += WriteNumber(bytes[length..], (long)record.Duration.TotalMicroseconds);
        var tenantBytes = Encoding.UTF8.GetByteCount(record.Tenant);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(tenantBytes, TenantBytesMax, nameof(record));
        length += WriteNumber(bytes[length..], tenantBytes);
        length += Encoding.UTF8.GetBytes(record.Tenant, bytes[length..]);

        // The optional counts come last, so that the length of a frame shows whether it has them.
        if (record.Counts is not { } counts) return length;
        length += WriteNumber(bytes[length..], counts.Avif);
        return length + WriteNumber(bytes[length..], counts.Animation);
    }

    private static ResultCounts ReadCounts(ref ReadOnlySpan<byte> bytes, int results)
    {
        var (avif, animation) = ((int)ReadNumber(ref bytes), (int)ReadNumber(ref bytes));
        return new ResultCounts(results - avif - animation, avif, animation);
    }

    private static int WriteNumber(Span<byte> bytes, long number)
    {
        var rest = (ulong)number;
        var length = 0;
        for (; rest >= 0x80; rest >>= 7) bytes[length++] = (byte)(rest | 0x80);
        bytes[length++] = (byte)rest;
        return length;
    }

    private static long ReadNumber(ref ReadOnlySpan<byte> bytes)
    {
        var number = 0UL;
        for (var shift = 0; ; shift += 7)
        {
            var next = bytes[0];
            bytes = bytes[1..];
            number |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80) return (long)number;
        }
    }

    private static string ReadText(ref ReadOnlySpan<byte> bytes)
    {
        var length = (int)ReadNumber(ref bytes);
        var text = Encoding.UTF8.GetString(bytes[..length]);
        bytes = bytes[length..];
        return text;
    }

    private static ImageFormat? DecodeFormat(byte number) => number == None ? null : (ImageFormat)number;
}

/// <summary>A usage record read from the journal.</summary>
/// <param name="Sequence">The record's sequence number within its epoch.</param>
/// <param name="Record">The record, with its adjusted timestamp.</param>
/// <param name="ShiftMilliseconds">How much later the adjusted timestamp is than the clock reading.</param>
internal readonly record struct JournalEntry(long Sequence, UsageRecord Record, long ShiftMilliseconds);
