using Millrace.Imaging.Conversions;

namespace Millrace.Imaging.Tests.Conversions;

public sealed class FailureKindTests
{
    [Theory]
    [InlineData(ConversionFailure.SourceGone, FailureKind.Image)]
    [InlineData(ConversionFailure.KernelCrashed, FailureKind.Death)]
    [InlineData(ConversionFailure.KernelProtocol, FailureKind.Death)]
    [InlineData(ConversionFailure.Quarantined, FailureKind.Quarantine)]
    [InlineData(ConversionFailure.QueueFull, FailureKind.Service)]
    [InlineData(ConversionFailure.NotWorkedOn, FailureKind.Service)]
    public void Kind_ClassifiesFailure(ConversionFailure failure, FailureKind kind) =>
        Assert.Equal(kind, failure.Kind());

    [Fact]
    public void Kind_IsDefinedForEveryFailure() =>
        Assert.All(Enum.GetValues<ConversionFailure>(), failure => Assert.True(Enum.IsDefined(failure.Kind())));
}
