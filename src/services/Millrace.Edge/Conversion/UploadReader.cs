using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Text;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Reads the source image and watermark from a request body. Disposing the instance releases any buffers that
/// <see cref="Take"/> has not transferred.
/// </summary>
internal sealed class UploadReader(long bytesMax, AdmissionPermit admitted, MediaKind media) : IDisposable
{
    private const string FileField = "file";
    private const string WatermarkField = "watermark";
    private const int BoundaryLengthMax = 70; // RFC 2046, section 5.1.1
    private const int PartHeadersMax = 16;
    private const int PartHeaderBytesMax = 4 * 1024;

    private HashedBuffer? _file;
    private HashedBuffer? _watermark;
    private bool _hasFileName;

    /// <summary>Reads a body that consists of the image itself.</summary>
    public ValueTask<Problem?> ReadRawAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        _file = new HashedBuffer(bytesMax, request.ContentLength);
        return _file.FillAsync(request.Body, 0, admitted, cancellationToken);
    }

    /// <summary>Reads a multipart form body.</summary>
    public async Task<Problem?> ReadPartsAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var boundary = HeaderUtilities.RemoveQuotes(MediaTypeHeaderValue.Parse(request.ContentType).Boundary);
        if (boundary.Length is 0 or > BoundaryLengthMax)
            return CreateProblem("The Content-Type header has a missing or invalid boundary.");
        var reader = new MultipartReader(boundary.ToString(), request.Body)
        {
            HeadersCountLimit = PartHeadersMax,
            HeadersLengthLimit = PartHeaderBytesMax,
        };
        try
        {
            return await ReadPartsAsync(reader, request.ContentLength, cancellationToken);
        }
        catch (InvalidDataException e) when (IsHeaderLimit(e))
        {
            return CreateProblem(
                $"A form part has more than {PartHeadersMax} headers or {PartHeaderBytesMax} bytes of headers. "
                + "Shorten its file name, or remove headers.");
        }
        catch (Exception e) when (e is InvalidDataException || e.GetType() == typeof(IOException))
        {
            // MultipartReader throws exactly these two types for invalid framing. Subclasses of IOException indicate
            // connection errors.
            return CreateProblem("The request body is truncated or does not use the declared boundary.");
        }
    }

    /// <summary>Transfers the buffers to an <see cref="Upload"/> after reading is complete.</summary>
    public Result<Upload, Problem> Take()
    {
        if (_file is null)
        {
            var found =
                media == MediaKind.SingleFileForm ? "The form has no file." : $"The field '{FileField}' is missing.";
            return CreateProblem(found) with { ClosesConnection = false };
        }
        var upload = new Upload(_file, _watermark);
        (_file, _watermark) = (null, null);
        return upload;
    }

    public void Dispose()
    {
        _file?.Dispose();
        _watermark?.Dispose();
    }

    private async Task<Problem?> ReadPartsAsync(
        MultipartReader reader, long? bytesExpected, CancellationToken cancellationToken)
    {
        while (await reader.ReadNextSectionAsync(cancellationToken) is { } section)
        {
            var problem = media == MediaKind.SingleFileForm
                ? await ReadIfFileAsync(section, bytesExpected, cancellationToken)
                : await ReadPartAsync(section, bytesExpected, cancellationToken);
            if (problem is not null) return problem;
        }
        return null;
    }

    // A part without a file name counts only if it is the field "file" and the form has no other file. FilePond sends
    // such a part with the file's field name.
    private ValueTask<Problem?> ReadIfFileAsync(
        MultipartSection section, long? bytesExpected, CancellationToken cancellationToken)
    {
        var hasFileName = section.AsFileSection() is not null;
        if (hasFileName && _hasFileName) return new(CreateProblem("The form has more than one file."));
        var isFile = hasFileName || (_file is null && GetName(section) == FileField);
        if (!isFile) return default;
        _hasFileName = hasFileName;
        _file?.Dispose();
        _file = new HashedBuffer(bytesMax, bytesExpected);
        return FillAsync(_file, section.Body, null, cancellationToken);
    }

    private ValueTask<Problem?> ReadPartAsync(
        MultipartSection section, long? bytesExpected, CancellationToken cancellationToken)
    {
        var name = GetName(section);
        switch (name)
        {
            case FileField when _file is null:
                _file = new HashedBuffer(bytesMax, bytesExpected - GetLength(_watermark));
                return FillAsync(_file, section.Body, _watermark, cancellationToken);
            case WatermarkField when _watermark is null:
                _watermark = new HashedBuffer(bytesMax, bytesExpected - GetLength(_file));
                return FillAsync(_watermark, section.Body, _file, cancellationToken);
            case FileField or WatermarkField:
                return new(CreateProblem($"The field '{name}' occurs more than once."));
            default:
                return new(
                    CreateProblem(name.Length == 0 ? "A form part has no field name." : DescribeUnknownField(name)));
        }
    }

    private ValueTask<Problem?> FillAsync(
        HashedBuffer buffer, Stream body, HashedBuffer? other, CancellationToken cancellationToken) =>
        buffer.FillAsync(body, GetLength(other), admitted, cancellationToken);

    // Only the message distinguishes these limits from invalid framing.
    private static bool IsHeaderLimit(InvalidDataException exception) =>
        exception.Message.StartsWith("Line length limit", StringComparison.Ordinal)
        || exception.Message.StartsWith("Multipart headers", StringComparison.Ordinal);

    private static string GetName(MultipartSection section) => section.GetContentDispositionHeader() is { } header
        ? HeaderUtilities.RemoveQuotes(header.Name).ToString()
        : "";

    private static long GetLength(HashedBuffer? buffer) => buffer?.Bytes.Length ?? 0;

    private static string DescribeUnknownField(string name) =>
        $"Unknown form field '{FieldProblems.Truncate(name)}'. Only '{FileField}' and '{WatermarkField}' are allowed; "
        + $"transform parameters belong in the query string.{NearestName.Hint(name, [FileField, WatermarkField])}";

    private Problem CreateProblem(string found)
    {
        var problem = media == MediaKind.SingleFileForm
            ? new(ProblemKinds.BadMultipart, $"{found} Send exactly one file, under any field name.")
            : Problem.Create(ProblemKinds.BadMultipart, found);
        return problem with { ClosesConnection = true };
    }
}
