using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests;

/// <summary>Answers as a test wants it.</summary>
internal sealed class FakeConverter(ConvertImage convert) : IConverter
{
    public Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken) =>
        convert(order.Request, cancellationToken);
}
