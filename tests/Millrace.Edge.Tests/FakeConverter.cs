using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests;

/// <summary>A converter that calls a delegate supplied by the test.</summary>
internal sealed class FakeConverter(ConvertImage convert) : IConverter
{
    public Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken) =>
        convert(order.Request, cancellationToken);
}
